import { Annotations, Stack } from 'aws-cdk-lib';
import type { CfnFunction, IFunction } from 'aws-cdk-lib/aws-lambda';
import { CfnLogGroup, type ILogGroup, LogGroup, LogGroupClass } from 'aws-cdk-lib/aws-logs';
import type { IConstruct } from 'constructs';
import { runAtSynth, warn } from './at-synth.ts';
import { functionBehind, functionResource, resourceOf } from './checks/settings.ts';
import { isCfn } from './older-cdk.ts';

/** A function, and its log group if the user named it. */
export interface LogSource {
  readonly function: IFunction;
  readonly logGroup?: ILogGroup;
}

export function logGroupNameOf({ function: fn, logGroup }: LogSource): string {
  const { functionName } = functionBehind(fn) ?? fn;
  return logGroup?.logGroupName ?? loggingOf(fn).logGroup ?? `/aws/lambda/${functionName}`;
}

/** Lambda treats a line without a valid level as INFO. Metric lines have no level, and pino's is a number. */
export function warnOfLogLevel(
  scope: IConstruct,
  source: LogSource & { readonly metricsScope?: string },
): void {
  runAtSynth(scope, () => {
    const { applicationLogLevel: level = 'INFO' } = loggingOf(source.function);
    if (!['WARN', 'ERROR', 'FATAL'].includes(level)) return;
    if (source.metricsScope !== undefined) {
      warn(
        scope,
        'logLevel',
        `the function's log level is ${level}, and Lambda treats the lines of emitMetrics() as INFO, so alarms on these metrics ` +
          "may never go off; set the level to INFO, and use logTo(logger, 'warn') to log less",
      );
    } else {
      // Not a warning: it would fail `--strict` for handlers that log to the console or with Powertools.
      Annotations.of(scope).addInfo(
        `the function's log level is ${level}. If you log with pino, give it formatters: { level: (level) => ({ level }) }: ` +
          'Lambda treats its numeric levels as INFO and drops the lines, also those that an outage alarm counts',
      );
    }
  });
}

/** The log group in which a metric filter can count the function's warnings, or why there is none. */
export function filterableLogGroup(
  source: LogSource,
): { readonly logGroup: ILogGroup } | { readonly whyNot: string } {
  const { applicationLogLevel: level } = loggingOf(source.function);
  if (level === 'ERROR' || level === 'FATAL') {
    return { whyNot: `the function's log level ${level} drops warnings; set it to WARN or INFO` };
  }
  const logGroup = source.logGroup ?? createdLogGroup(source.function);
  if (logGroup === undefined) {
    const orMetrics = level === 'WARN' ? '' : ', or turn metrics on';
    return {
      whyNot: `the function's log group was not found in this app; give it as logGroup (LogGroup.fromLogGroupName imports one that exists)${orMetrics}`,
    };
  }
  const logClass = resourceOf(logGroup, isCfn(CfnLogGroup))?.logGroupClass ?? LogGroupClass.STANDARD;
  if (logClass === LogGroupClass.STANDARD) return { logGroup };
  return { whyNot: `a log group of the class ${logClass} has no metric filters; use the class STANDARD` };
}

/**
 * A filter on a log group that Lambda has not created yet fails the deployment. And where a function has none, merely
 * reading `logGroup` adds a custom resource that sets the log's retention to for ever.
 */
function createdLogGroup(fn: IFunction): ILogGroup | undefined {
  const { logGroup: name } = loggingOf(fn);
  if (name !== undefined) {
    const groups = fn.node.root.node.findAll().filter((child) => child instanceof LogGroup);
    return groups.find(({ logGroupName }) => logGroupName === name);
  }
  const behind = functionBehind(fn);
  const hasOwn = ['LogGroup', 'LogRetention'].some((id) => behind?.node.tryFindChild(id) !== undefined);
  return hasOwn ? behind?.logGroup : logGroupWithDefaultName(behind ?? fn);
}

/** A log group that the function's stack always creates under the name that Lambda would choose. */
function logGroupWithDefaultName(fn: IFunction): ILogGroup | undefined {
  const stack = Stack.of(fn);
  const fixedName: unknown = stack.resolve(functionResource(fn)?.functionName);
  const names = [fn.functionName, fixedName]
    .filter((name) => typeof name === 'string')
    .map((name) => `/aws/lambda/${name}`);
  return stack.node
    .findAll()
    .filter((child) => child instanceof LogGroup)
    .find((group) => {
      const resource = resourceOf(group, isCfn(CfnLogGroup));
      return names.includes(resource?.logGroupName ?? '') && resource?.cfnOptions.condition === undefined;
    });
}

function loggingOf(fn: IFunction): CfnFunction.LoggingConfigProperty {
  const config = functionResource(fn)?.loggingConfig;
  return config === undefined || 'resolve' in config ? {} : config;
}
