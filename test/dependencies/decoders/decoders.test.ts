import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { postgresProtocol } from '../../../src/dependencies/postgres/protocol.ts';
import { encode } from '../../../src/dependencies/redis/real/resp.ts';
import { cases, testSeed } from '../../seed.ts';
import { examples } from './examples.ts';
import { bytesOf, decoders, everySplit, read, readers, split } from './kit.ts';

describe.each(Object.entries(examples))('the decoder of %s', (protocol, { chunks, pairs }) => {
  it('pairs each request with its reply, however the bytes are split', () => {
    const passed = { sent: bytesOf(chunks, 'sent'), received: bytesOf(chunks, 'received') };
    for (const parts of everySplit(chunks))
      expect(read(protocol, parts)).toEqual({ pairs, unread: [], passed });
  });

  const edit = fc.record({
    chunk: fc.nat(chunks.length - 1),
    at: fc.nat(200),
    removes: fc.nat(3),
    inserts: fc.oneof(
      fc.uint8Array({ maxLength: 4 }),
      fc
        .constantFrom('\r\n', '*9', '$-1', '\xff\xff\xff\x7f', '\0\0\0\0')
        .map((one) => Buffer.from(one, 'latin1')),
    ),
  });

  it('neither throws nor changes a byte when the bytes are damaged', async () => {
    let unreadable = 0;
    const check = (edits, size) => {
      const damaged = chunks.map(([side, bytes]) => [side, Buffer.from(bytes, 'latin1')]);
      for (const { chunk, at, removes, inserts } of edits) {
        const bytes = damaged[chunk][1];
        const from = at % (bytes.length + 1);
        const parts = [bytes.subarray(0, from), inserts, bytes.subarray(from + removes)];
        damaged[chunk][1] = Buffer.concat(parts);
      }
      const all = [decoders[protocol](), ...(protocol === 'postgres' ? [postgresProtocol()] : [])];
      for (const decoder of all) {
        const frames = { decoder, onRequest() {}, onResponse() {}, pairs: () => [] };
        const { passed, unread } = read(protocol, split(damaged, size), frames);
        for (const side of ['sent', 'received'])
          expect(passed[side]).toEqual(bytesOf(damaged, side).subarray(0, passed[side].length));
        unreadable += unread.length;
      }
      if (protocol === 'redis' || protocol === 'http') read(protocol, split(damaged, size));
    };
    const edits = fc.array(edit, { minLength: 1, maxLength: 4 });
    await fc.assert(fc.property(edits, fc.integer({ min: 1, max: 100 }), check), {
      seed: testSeed,
      numRuns: cases(1_000),
    });
    expect(unreadable).toBeGreaterThan(0);
  });
});

const tlsHello = '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\0\0\0\0\0\0\0\0\0';
const get = 'GET / HTTP/1.1\r\n\r\n';

it.each([
  ['redis', tlsHello, '', 'bytes that are not RESP'],
  ['redis', `${'*1\r\n'.repeat(200)}+a\r\n`, '', 'bytes that are not RESP'],
  ['redis', 'CLIENT REPLY OFF\r\n', '', 'commands whose replies are turned off'],
  ['redis', 'PING\r\n', '+PONG\r\n+PONG\r\n', 'a reply to no command'],
  ['redis', 'MULTI\r\nSUBSCRIBE a\r\n', '+OK\r\n+QUEUED\r\n', 'SUBSCRIBE in a transaction'],
  ['postgres', tlsHello, '', "bytes that are not PostgreSQL's protocol"],
  ['mongodb', 'GET / HTTP/1.1\r\n', '', "bytes that are not MongoDB's protocol"],
  ['mysql', '\x01\0\0\0\x11', '', 'the MySQL command 17'],
  ['http', get, 'ICY 200 OK\r\n', 'a malformed HTTP status line'],
  ['http', `${get}\x81\x00`, '', 'a malformed HTTP request line'],
  ['http', get, 'HTTP/1.1 101 \r\n\r\n\x81\x00', 'another protocol after an HTTP upgrade'],
  ['http', '{"level":30}\n', '', 'a protocol that Ordeal does not read'],
  [
    'http',
    `${get.slice(0, -2)}content-length: -2\r\n\r\n`,
    '',
    'malformed HTTP (Parse Error: Invalid character in Content-Length)',
  ],
  ['http', 'EHLO mail\r\n', '250 OK\r\n', 'a protocol that Ordeal does not read'],
])('the decoder of %s passes on %j and %j, and reports %s', (protocol, sent, received, why) => {
  const chunks = [
    ['sent', sent],
    ['received', received],
  ];
  const passed = { sent: bytesOf(chunks, 'sent'), received: bytesOf(chunks, 'received') };
  expect(read(protocol, chunks)).toMatchObject({ unread: [why], passed });
});

it.each([
  ['reads HTTP', get, []],
  ['reports TLS', tlsHello, ['an HTTP tunnel']],
])('%s in a tunnel, however the bytes are split', (_, sent, unread) => {
  const chunks = [
    ['sent', 'CONNECT a:1 HTTP/1.1\r\n\r\n'],
    ['received', 'HTTP/1.1 200 OK\r\n\r\n'],
    ['sent', sent],
  ];
  for (const parts of everySplit(chunks)) expect(read('http', parts).unread).toEqual(unread);
});

it('reads a Redis list that starts with "message" as pushed only after a subscription', () => {
  const message = encode('message', 'a', 'x');
  const chunks = [
    ['sent', 'LRANGE l 0 -1\r\nSUBSCRIBE a\r\nUNSUBSCRIBE\r\nLRANGE l 0 -1\r\n'],
    ['received', `${message}${encode('subscribe', 'a', '1')}${message}`],
    ['received', `${encode('unsubscribe', 'a', '0')}${message}`],
  ];
  expect(read('redis', chunks).pairs.map(([, reply]) => reply)).toEqual([
    'message a x',
    'subscribe a 1',
    'unsubscribe a 0',
    'message a x',
  ]);
});

it.each([
  [false, 'HKEYS LLEN HVALS SCARD ZCARD XLEN SCAN STRLEN ZREVRANGE XREVRANGE EVAL_RO'],
  [true, 'SET GETDEL ZRANGESTORE SINTERSTORE LPOP XREADGROUP EVALSHA'],
])('gives isWrite %s to the Redis calls %s', (isWrite, names) => {
  const reader = readers.redis();
  read('redis', [['sent', names.replace(/(\S+) ?/g, (_, name) => encode(name))]], reader);
  const matching = reader.calls.filter((call) => call.isWrite === isWrite);
  expect(matching.map(({ request }) => request).join(' ')).toBe(names);
});
