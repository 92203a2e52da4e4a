import { evaluate } from './intrinsics.ts';
import type { SeededStack } from './seed.ts';
import { type Resource, referenceOf, textOf, variablesOf } from './template.ts';

/** A function's environment with the local names and URLs. */
interface Environment {
  readonly env: Readonly<Record<string, string>>;
  /** Variables whose values exist only on AWS. */
  readonly unknown: readonly string[];
  /** Variables of the shell that lose to a literal. One may be the address of a mock, and the literal the real service. */
  readonly overruled: readonly string[];
}

/** The shell overrides every value except a literal and a direct reference to a queue or a table. */
export function environmentOf(
  fn: Resource,
  stack: SeededStack,
  shell: NodeJS.ProcessEnv = process.env,
): Environment {
  const reference = (name = '') => localValueOf(name, stack);
  const written = variablesOf(fn.written.Properties);
  const env: Record<string, string> = {};
  const unknown: string[] = [];
  for (const [name, value] of Object.entries(variablesOf(fn.properties))) {
    const fixed = textOf(written[name]) ?? reference(referenceOf(written[name]));
    const text = fixed ?? shell[name] ?? textOf(evaluate(value, { reference }));
    if (text === undefined) unknown.push(name);
    else env[name] = text;
  }
  const overruled = Object.keys(env).filter(
    (name) => textOf(written[name]) !== undefined && ![undefined, env[name]].includes(shell[name]),
  );
  return { env, unknown, overruled };
}

function localValueOf(reference: string, { queues, tables }: SeededStack): string | undefined {
  const [id = '', attribute = 'Ref'] = reference.split('.');
  const queue = queues.get(id);
  if (queue === undefined) return attribute === 'Ref' ? tables.get(id) : undefined;
  const { url, arn } = queue;
  return { Ref: url, QueueUrl: url, Arn: arn, QueueName: arn.split(':').at(-1) }[attribute];
}
