/**
 * Each decoder reads generated traffic between a client and a real server. Every request has a
 * number of its own, which the server returns, so a wrong pair cannot go unnoticed.
 */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect } from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { encodeRequest } from '../../../src/dependencies/mongodb/wire.ts';
import * as my from '../../../src/dependencies/mysql/wire.ts';
import * as pg from '../../../src/dependencies/postgres/wire.ts';
import { encode } from '../../../src/dependencies/redis/real/resp.ts';
import { hasSupervisor } from '../../processes/kit.ts';
import { plainServers } from '../../processes/servers/plain-servers.ts';
import { cases, testSeed } from '../../seed.ts';
import { everySplit, read } from './kit.ts';

const joined = (...parts) => Buffer.concat(parts.map((one) => Buffer.from(one, 'latin1')));
const marker = /m\d+x/g;

/** Writes each batch at once, and waits for its `until`. Returns the bytes of the connection. */
async function converse(port, batches) {
  const chunks = [];
  const socket = connect(port, '127.0.0.1');
  let received = '';
  socket.on('data', (bytes) => {
    chunks.push(['received', bytes]);
    received += bytes.toString('latin1');
  });
  try {
    await once(socket, 'connect');
    for (const { bytes, until } of batches) {
      received = '';
      chunks.push(['sent', joined(bytes)]);
      socket.write(joined(bytes));
      await vi.waitFor(() => expect(received).toMatch(until), { timeout: 20_000, interval: 2 });
    }
    return chunks;
  } finally {
    socket.destroy();
  }
}

/**
 * `kinds` has a function for each kind of request. It takes a unique word, the marker, and returns
 * the bytes of a request whose reply or error contains that word.
 */
async function check(protocol, port, { login = [], kinds, last }) {
  const generated = fc.array(fc.constantFrom(...Object.keys(kinds)), {
    minLength: 6,
    maxLength: 9,
  });
  const samples = await fc.sample(generated, { seed: testSeed, numRuns: cases(5) });
  const whenStarted = { timeout: 60_000, interval: 100 };
  await vi.waitFor(() => converse(port, [...login, last('m0x')]), whenStarted);
  for (const names of [Object.keys(kinds), ...samples]) {
    const markers = [...names, 'last'].map((_, at) => `m${at}x`);
    const { bytes, until } = last(markers.at(-1));
    const pipeline = joined(...names.map((name, at) => kinds[name](markers[at])), bytes);
    const chunks = await converse(port, [...login, { bytes: pipeline, until }]);
    const { pairs, unread } = read(protocol, chunks);
    const marked = pairs.filter(([request]) => request.match(marker));
    expect(unread).toEqual([]);
    expect(pairs.filter(([, reply]) => reply === null)).toEqual([]);
    expect(marked.map((pair) => pair.map((text) => text.match(marker)?.[0]))).toEqual(
      markers.map((one) => [one, one]),
    );
    const whole = JSON.stringify(pairs);
    for (const parts of everySplit(chunks))
      if (JSON.stringify(read(protocol, parts).pairs) !== whole)
        expect(read(protocol, parts).pairs).toEqual(pairs);
  }
}

it('HTTP: pipelined requests, chunks, interim responses and responses without a body', async () => {
  const server = createHttpServer((request, response) => {
    request.resume().on('end', () => {
      if (request.url.includes('hint')) response.writeEarlyHints({ link: '</a>; rel=preload' });
      if (request.url.includes('none')) response.statusCode = 204;
      if (request.url.includes('chunks')) response.write('HTTP/1.1 500 \r\n\r\n');
      response.end(request.url);
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const request = (line, rest = '\r\n') => `${line} HTTP/1.1\r\nhost: a\r\n${rest}`;
  await check('http', server.address().port, {
    kinds: {
      get: (m) => request(`GET /${m}`),
      head: (m) => request('HEAD /') + request('GET /none') + request(`GET /${m}`),
      chunks: (m) =>
        request(`PUT /chunks/${m}`, 'transfer-encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n'),
      body: (m) => request(`POST /${m}`, 'content-length: 16\r\n\r\nGET / HTTP/1.1\r\n'),
      expect: (m) => request(`POST /${m}`, 'expect: 100-continue\r\ncontent-length: 1\r\n\r\na'),
      hint: (m) => request(`GET /hint/${m}`),
    },
    last: (m) => ({ bytes: request(`GET /${m}`), until: new RegExp(`${m}$`) }),
  });
});

describe.runIf(hasSupervisor())('a real server', () => {
  it('Redis: subscriptions, tracking, transactions and inline commands, in RESP 2 and 3', async () => {
    const port = await plainServers.redis();
    const echo = (m) => encode('ECHO', m);
    const kinds = {
      echo,
      inline: (m) => `\r\nECHO "${m}"\r\n*0\r\n`,
      error: (m) => encode('UNKNOWN', m),
      list: (m) => encode('EVAL', `return {'message', '${m}', {}, false}`, '0'),
      multi: (m) => joined(encode('MULTI'), echo('a'), encode('EXEC'), echo(m)),
      leaves: (m) =>
        joined('SUBSCRIBE a b\r\nPSUBSCRIBE *\r\nUNSUBSCRIBE\r\nPUNSUBSCRIBE\r\n', echo(m)),
      reset: (m) => joined('SUBSCRIBE a\r\nRESET\r\nHELLO 3\r\n', echo(m)),
    };
    const last = (m) => ({ bytes: echo(m), until: new RegExp(`${m}\r\n`) });
    await check('redis', port, { kinds, last });
    await check('redis', port, {
      login: [{ bytes: 'HELLO 3\r\nCLIENT TRACKING ON\r\n', until: /\+OK\r\n$/ }],
      kinds: {
        ...kinds,
        pushed: (m) => joined('SUBSCRIBE a a\r\nPUBLISH a b\r\n', echo(m)),
        tracked: (m) => joined('GET k\r\nSET k v\r\n', echo(m)),
      },
      last,
    });
  });

  it('PostgreSQL: pipelines, notifications, errors that skip messages, and COPY', async () => {
    const { messageOf, query } = pg;
    const none = new Uint8Array(2);
    const parse = (name, sql) => messageOf('P', name, sql, none);
    const run = (name, m) =>
      joined(
        messageOf('B', '', name, none, Buffer.of(0, 1), m.length, Buffer.from(m), none),
        messageOf('E', '', 0),
      );
    const sync = messageOf('S');
    const start = joined(
      pg.startUpPacket({ user: 'postgres' }),
      query('listen c'),
      parse('known', 'select $1::text'),
      sync,
    );
    await check('postgres', await plainServers.postgres(), {
      login: [{ bytes: start, until: /1\0{3}.Z\0{3}.I$/s }],
      kinds: {
        simple: (m) => query(`notify c; select '${m}'`),
        empty: (m) => joined(query(''), query(`select '${m}'`)),
        extended: (m) => joined(parse('', 'select $1::text'), run('', m), messageOf('H'), sync),
        skipped: (m) => joined(parse('', 'select $1::int'), run('', m), run('known', 'a'), sync),
        // The server keeps the first statement of a name.
        again: (m) => joined(parse('known', 'select 1'), sync, run('known', m), sync),
        copy: (m) =>
          joined(
            query('create temp table if not exists t (a text)'),
            ...[parse('', 'copy t from stdin'), messageOf('B', '', '', new Uint8Array(6))],
            ...[
              messageOf('E', '', 0),
              sync,
              messageOf('d', Buffer.from('a\n')),
              messageOf('c'),
              sync,
            ],
            query(`select '${m}'`),
          ),
      },
      last: (m) => ({ bytes: query(`select '${m}'`), until: new RegExp(`${m}.*Z\\0{3}.I$`, 's') }),
    });
  });

  it('MariaDB: pipelines, several results, and prepared statements', async () => {
    const { command, packet, query } = my;
    const login = my.loginPacket('root', { flags: my.capabilities, collation: 45, database: '' });
    const [lastId, once] = [
      [255, 255, 255, 255],
      [0, 1, 0, 0, 0],
    ];
    const execute = (m) => packet(0, [command.execute], lastId, once, [0, 1, 253, 0, m.length], m);
    await check('mysql', await plainServers.mysql(), {
      login: [
        { bytes: '', until: /password\0$/ },
        { bytes: login, until: /^.{3}.\0/s },
      ],
      kinds: {
        select: (m) => query(`select '${m}', null`),
        several: (m) => query(`select '${m}'; do 0; select 2`),
        error: (m) => joined(packet(0, [command.ping]), query(`select ${m}`)),
        prepared: (m) =>
          joined(
            packet(0, [command.prepare], 'select ?'),
            execute(m),
            packet(0, [command.closeStatement], lastId),
          ),
      },
      last: (m) => ({ bytes: query(`select '${m}' as a`), until: new RegExp(`${m}.{9}$`, 's') }),
    });
  });

  it('MongoDB: pipelines, errors, and writes without a response', async () => {
    let id = 0;
    const ask = (body, expectsResponse) =>
      encodeRequest({ ...body, $db: 'app' }, ++id, expectsResponse);
    const echo = (m) => ask({ aggregate: 1, pipeline: [{ $documents: [{ m }] }], cursor: {} });
    const unconfirmed = { insert: 't', documents: [{}], writeConcern: { w: 0 } };
    await check('mongodb', await plainServers.mongodb(), {
      kinds: {
        echo,
        error: (m) => ask({ [m]: 1 }),
        unconfirmed: (m) => joined(ask(unconfirmed, false), echo(m)),
      },
      last: (m) => ({ bytes: echo(m), until: new RegExp(`${m}.*ok.{10}$`, 's') }),
    });
  });
});
