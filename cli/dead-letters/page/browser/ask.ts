import type { Actions, Choice, Exported, Requests } from '../told.ts';

type Answers = Requests & Actions;

/** Asks the server. Its refusals are sentences for the person. */
export async function ask<Name extends keyof Answers>(
  name: Name,
  input: Parameters<Answers[Name]>[0],
): Promise<Awaited<ReturnType<Answers[Name]>>> {
  return (await post(name, input)).json();
}

/** Far more than the last line of an export has. */
const tailBytes = 65_536;

/** The file can be too large for a string, so only its end is read here. */
export async function askForExport(choice: Choice): Promise<Exported & { readonly file: Blob }> {
  const all = await (await post('export', choice)).blob();
  const lastLine = (await all.slice(-tailBytes).text()).split('\n').at(-1) ?? '';
  return { ...JSON.parse(lastLine), file: all.slice(0, all.size - new Blob([lastLine]).size, all.type) };
}

async function post(name: string, input: object): Promise<Response> {
  const response = await fetch(`/${name}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(input),
  }).catch(() => {
    throw new Error('sqs-once does not answer any more. Start it again in the terminal.');
  });
  if (!response.ok) throw new Error(await response.text());
  return response;
}

/** The same where the page shows the effect by itself, and also says when nobody answers any more. */
export function order(name: 'look' | 'stop'): void {
  ask(name, {}).catch(() => {});
}
