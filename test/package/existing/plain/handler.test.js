const assert = require('node:assert/strict');
const { test } = require('node:test');
const { promisify } = require('node:util');
const { handler } = require('./handler.js');

const invoke = () => promisify(handler)({ Records: [{ body: '{"id":"a"}' }] }, {});

test('prints the label', async ({ mock }) => {
  mock.method(globalThis, 'fetch', async () => new Response());
  assert.equal(await invoke(), 'printed');
});

test('calls back with the error of the provider', async ({ mock }) => {
  mock.method(globalThis, 'fetch', async () => new Response(null, { status: 500 }));
  await assert.rejects(invoke(), /answered 500/);
});
