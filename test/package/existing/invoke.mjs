// node invoke.mjs FILE EVENT…: calls a handler with each event as Lambda's Node.js 22 does, and prints how it ended.
import { pathToFileURL } from 'node:url';

const [file, ...events] = process.argv.slice(2);
const { handler } = await import(pathToFileURL(file));

for (const event of events) {
  const { promise, resolve, reject } = Promise.withResolvers();
  const callback = (error, value) => (error ? reject(error) : resolve(value));
  handler(JSON.parse(event), { getRemainingTimeInMillis: () => 60_000 }, callback)?.then(resolve, reject);
  console.log(
    JSON.stringify(
      await promise.then(
        (answer) => ({ answer }),
        ({ message }) => ({ error: message }),
      ),
    ),
  );
}
