import { Stack, Token, TokenComparison } from 'aws-cdk-lib';
import { PolicyDocument, PolicyStatement, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { CfnTopic, CfnTopicInlinePolicy, CfnTopicPolicy, type ITopic } from 'aws-cdk-lib/aws-sns';
import type { IConstruct } from 'constructs';
import { runAtSynth, warn } from './at-synth.ts';
import { known, resourceOf } from './checks/settings.ts';
import { isCfn } from './older-cdk.ts';

const cloudWatch = 'cloudwatch.amazonaws.com';

/** Lets the alarms in `scope` publish to the topic, and warns where that cannot be granted safely. */
export function allowAlarms(scope: IConstruct, topic: ITopic): void {
  const stack = Stack.of(scope);
  runAtSynth(scope, () => {
    const warnOfTopic = (id: string, problem: string | undefined): void =>
      warn(scope, id, problem && `the alarm topic ${topic.node.path} ${problem}`);
    warnOfTopic('alarmTopicUnusable', whyUnusable(stack, topic));
    warnOfTopic('alarmTopicPolicy', grantPublish(stack, topic));
    warnOfTopic('alarmTopicKey', grantKey(stack, topic));
  });
}

function whyUnusable({ region }: Stack, topic: ITopic): string | undefined {
  if (topic.fifo) return 'is a FIFO topic, to which alarms cannot publish; give a standard topic';
  if (!differ(topic.env.region, region)) return undefined;
  return `is in ${topic.env.region}; give a topic in ${region}, because alarms publish only in their own Region`;
}

/**
 * A topic without a policy has SNS's default, which allows the alarms of its account. A first statement would replace
 * that default and lock out other publishers, so only a policy that exists is added to.
 *
 * @returns what is left for the user to do
 */
function grantPublish(stack: Stack, topic: ITopic): string | undefined {
  const check = `check that its policy allows sns:Publish for ${cloudWatch}, or no alarm arrives`;
  const documents = policiesOf(topic);
  for (const document of documents) {
    if (document instanceof PolicyDocument) {
      document.addStatements(allowCloudWatch(stack, ['sns:Publish'], topic));
    } else if (!JSON.stringify(stack.resolve(document)).includes(cloudWatch)) {
      return `has a policy in plain JSON, which the construct does not change; ${check}`;
    }
  }
  if (resourceOf(topic, isCfn(CfnTopic)) === undefined) {
    return `is not part of this app; ${check}. If it is encrypted, its key must allow CloudWatch too`;
  }
  const needsPolicy = documents.length === 0 && differ(topic.env.account, stack.account);
  return needsPolicy ? `belongs to another account; ${check}` : undefined;
}

function policiesOf(topic: ITopic): unknown[] {
  const resource = resourceOf(topic, isCfn(CfnTopic));
  const isTopic = (arn: string) => [topic.topicArn, resource?.ref, resource?.attrTopicArn].includes(arn);
  return topic.node.root.node.findAll().flatMap((child) => {
    const isAttached =
      (child instanceof CfnTopicPolicy && child.topics.some(isTopic)) ||
      (child instanceof CfnTopicInlinePolicy && isTopic(child.topicArn));
    return isAttached ? [child.policyDocument] : [];
  });
}

/** @returns what is left for the user to do */
function grantKey(stack: Stack, topic: ITopic): string | undefined {
  const keyId = resourceOf(topic, isCfn(CfnTopic))?.kmsMasterKeyId ?? topic.masterKey?.keyArn;
  if (keyId === undefined) return undefined;
  if (keyId.endsWith('alias/aws/sns')) {
    return 'is encrypted with alias/aws/sns, which CloudWatch cannot use, so no alarm arrives; give it a key of your own';
  }
  const actions = ['kms:Decrypt', 'kms:GenerateDataKey*'];
  const result = topic.masterKey?.addToResourcePolicy(allowCloudWatch(stack, actions));
  if (result?.statementAdded) return undefined;
  return (
    'is encrypted with a key that the construct cannot change; ' +
    `check that the key's policy allows ${actions.join(' and ')} for ${cloudWatch}, or no alarm arrives`
  );
}

/**
 * Names the account and not the alarms: a topic in another stack would otherwise depend on its own consumers.
 * The CDK drops the copies that several consumers add.
 *
 * @param topic left out for a key's policy, where `*` means that key
 */
function allowCloudWatch({ account }: Stack, actions: string[], topic?: ITopic): PolicyStatement {
  return new PolicyStatement({
    // One policy may serve several topics, and SNS refuses a repeated id.
    sid: `SqsOnceAlarms${known(account) ?? ''}${topic?.node.addr.slice(-8) ?? ''}`,
    principals: [new ServicePrincipal(cloudWatch)],
    actions,
    resources: [topic?.topicArn ?? '*'],
    conditions: { StringEquals: { 'aws:SourceAccount': account } },
  });
}

function differ(one: string, other: string): boolean {
  return Token.compareStrings(one, other) === TokenComparison.DIFFERENT;
}
