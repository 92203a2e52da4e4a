import { SimulatePrincipalPolicyCommand } from '@aws-sdk/client-iam';
import { claimActions } from '../../lib/store/rights.ts';
import { type Clients, lookAt } from './clients.ts';
import type { RightFacts, Seen } from './facts.ts';

/** What a consumer's function does, and to what. */
export interface Deeds {
  readonly queueArn: string | undefined;
  readonly deadLetterQueueArn: string | undefined;
  readonly tableArn: string | undefined;
  /** The queues whose URL no variable gives. */
  readonly lookedUpArns: readonly string[];
}

/** What a role may do of what a consumer needs. AWS's simulation, which changes nothing. */
export function lookAtRights(
  { iam }: Clients,
  roleArn: string,
  deeds: Deeds,
): Promise<Seen<readonly RightFacts[]>> {
  return lookAt(async () => {
    const needed: readonly (readonly [resource: string | undefined, actions: readonly string[]])[] = [
      [
        deeds.queueArn,
        ['sqs:ReceiveMessage', 'sqs:DeleteMessage', 'sqs:GetQueueAttributes', 'sqs:ChangeMessageVisibility'],
      ],
      [deeds.deadLetterQueueArn, ['sqs:SendMessage']],
      [deeds.tableArn, claimActions],
      ...deeds.lookedUpArns.map((arn) => [arn, ['sqs:GetQueueUrl']] as const),
    ];
    const rights: RightFacts[] = [];
    for (const [resource, actions] of needed) {
      if (resource === undefined) continue;
      const { EvaluationResults = [] } = await iam.send(
        new SimulatePrincipalPolicyCommand({
          PolicySourceArn: roleArn,
          ActionNames: [...actions],
          ResourceArns: [resource],
        }),
      );
      for (const { EvalActionName: action = '', EvalDecision } of EvaluationResults) {
        rights.push({ action, resource, allowed: EvalDecision === 'allowed' });
      }
    }
    return rights;
  });
}
