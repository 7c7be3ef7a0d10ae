import { expect, it } from 'vitest';
import { keepWorkersWarm } from '../../cli/warm-workers.ts';
import { client, consumer, initOf } from './project.ts';

keepWorkersWarm();

const files = {
  'cart.proto': 'syntax = "proto3"; message Cart { string cart_id = 1; int32 cents = 2; }',
  'carts.bin': '\n\x02c1\x10\x05',
};
const schema = (project) => ['--schema', `carts=${project}/cart.proto#Cart`];
const decodes =
  client +
  consumer(`const id = String(message.value.subarray(2, 2 + message.value[1]));
    if (message.value.at(-1) === 5) await send('orders', JSON.stringify({ id }));`);

it('decodes a binary sample with its schema, and follows its id', async () => {
  const { written, stdout } = await initOf(decodes, files, ['carts.bin'], schema);
  expect(written).toContain("file: new URL('../cart.proto', import.meta.url)");
  expect(stdout).toMatch(/flow: +carts -> orders.*Without faults: pass/s);
});

it('asks for a sample if it has none that fits the schema', async () => {
  const { stdout } = await initOf(decodes, files, [], schema);
  expect(stdout).toMatch(/No record for carts fits its schema.*--sample .*--schema .?carts=/s);
});

it('takes the first fixture that causes a write', async () => {
  const each = `const cart = JSON.parse(message.value);
    if (btoa(cart.code) === 'cTcteg==') await send('orders', JSON.stringify({ id: cart.id }));`;
  const { written, stdout } = await initOf(client + consumer(each), {
    'test/fixtures/a.json': '{ "id": "c1", "code": "none" }',
    'test/fixtures/b.json': '{ "id": "c2", "code": "q7-z" }',
  });
  expect(written).toContain('This record comes from "test/fixtures/b.json"');
  expect(stdout).toMatch(/flow: +carts -> orders.*Without faults: pass/s);
});

it('marks the topics that only the configuration names', async () => {
  const { written } = await initOf(`${client} process.exit(1);`, {
    '.env': 'INPUT_TOPICS=carts,wishes\nCREATE_TOPICS=true',
  });
  expect(written.match(/\w+(?=' }, \/\/ TODO)/g)).toEqual(['carts', 'wishes']);
});
