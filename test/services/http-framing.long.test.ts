/** Unusual HTTP between two services: a delivered record never counts as lost. */
import { expect, it } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { writePackage } from '../node-runtime/stage.ts';

const http = 'http://api:3000/orders';

const files = {
  'api.mjs': `import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
let sink;
createServer(async (request, response) => {
  const id = await text(request);
  sink ??= connect(4000, 'sink').resume();
  if (id !== process.env.DROPS) sink.write(process.env.REQUEST.replace('ID', id));
  setTimeout(() => response.end(), 100);
}).listen(3000);`,
  'sink.mjs': `import { createServer } from 'node:net';
const response = process.env.RESPONSE.replace('LONG', 'a'.repeat(90_000));
createServer((socket) => socket.on('error', () => {}).on('data', () => socket.write(response)))
  .listen(4000);`,
};

const post = (target) => `POST ${target} HTTP/1.1\r\ncontent-length: 2\r\n\r\nID`;
const ok = (headers, body = 'ok') =>
  `HTTP/1.1 200 OK\r\n${headers}content-length: 2\r\n\r\n${body}`;

async function verdictOf(env) {
  const folder = writePackage(files);
  const machine = (name) => ({
    entry: `${folder}/${name}.mjs`,
    env: { REQUEST: post('/x'), RESPONSE: ok(''), ...env },
    catchUpWithinMs: 1_000,
  });
  const to = { http: 'http://sink:4000/x' };
  const { result } = await trial({
    name: 'orders',
    description: 'Every accepted order is passed on.',
    cluster: false,
    machines: { sink: machine('sink'), api: machine('api') },
    load: [{ http, perSecond: 5, count: 3, request: (n) => ({ body: `o${n}` }) }],
    expect: [flow({ from: { http }, to, id: ({ value }) => value })],
    faults: {},
    phases: { warmUpMs: 0, chaosMs: 1_500, calmMs: 0 },
  });
  return result.verdict;
}

it.each([
  ['raw UTF-8 in a target', { REQUEST: post('/x?city=voilà') }],
  ['a repeated length', { RESPONSE: ok('content-length: 2\r\n') }],
  ['chunks and a length', { RESPONSE: ok('transfer-encoding: chunked\r\n', '0\r\n\r\n') }],
  [
    'chunks after another coding',
    { RESPONSE: 'HTTP/1.1 200 OK\r\ntransfer-encoding: gzip, chunked\r\n\r\n0\r\n\r\n' },
  ],
  ['a method with a hyphen', { REQUEST: post('/x').replace('POST', 'M-SEARCH') }],
  ['a folded header', { RESPONSE: ok('x: a\r\n b\r\n') }],
  ['a header of 90 kB', { RESPONSE: ok('x: LONG\r\n') }],
])('with %s, passes a correct service and fails one that drops a record', async (_, env) => {
  expect([await verdictOf(env), await verdictOf({ ...env, DROPS: 'o1' })]).toEqual([
    'pass',
    'fail',
  ]);
});

it.each([
  ['responses of two different lengths', { RESPONSE: ok('content-length: 3\r\n') }],
  ['responses without a length on one connection', { RESPONSE: 'HTTP/1.1 200 OK\r\n\r\n' }],
  ['another protocol that has no responses', { REQUEST: '{"id":"ID"}\n', RESPONSE: '' }],
])('is inconclusive with %s', async (_, env) => {
  expect(await verdictOf(env)).toBe('inconclusive');
});
