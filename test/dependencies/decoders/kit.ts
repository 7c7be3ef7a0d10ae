/** Replays the bytes of a connection through a decoder, split in any way. */
import { MongodbDecoder } from '../../../src/dependencies/mongodb/decoder.ts';
import { decode as messageIn } from '../../../src/dependencies/mongodb/wire.ts';
import { MysqlDecoder } from '../../../src/dependencies/mysql/decoder.ts';
import { statementOf } from '../../../src/dependencies/mysql/prepared.ts';
import { PostgresDecoder } from '../../../src/dependencies/postgres/decoder.ts';
import { StatementLog } from '../../../src/dependencies/postgres/server/statement-log.ts';
import { RedisDecoder } from '../../../src/dependencies/redis/decoder.ts';
import { Reading } from '../../../src/services/effects/decoding/reading.ts';
import { HttpDecoder } from '../../../src/services/effects/http/decoder.ts';

const origin = { machine: 'app', incarnation: 1, atUs: 0 };

/** The reader of a protocol whose frames append calls. `pairs` lists each request with its reply. */
function ofCalls(decoder, textOf = (call) => call.request) {
  const calls = [];
  const log = {
    server: 'server',
    hasRoom: () => true,
    sender: () => ({ origin }),
    now: () => 1,
    responseSite: () => null,
    add: (call) => calls.push(call),
  };
  const record = (frame) => frame.record?.(log);
  const pairs = () => calls.map((call) => [textOf(call), call.reply]);
  return { decoder, onRequest: record, onResponse: record, pairs, calls };
}

function ofPostgres() {
  const log = new StatementLog({ now: () => 0, nextTransaction: () => 1, keepsRows: () => true });
  return {
    decoder: log.decoder,
    onRequest: ({ sent }) => log.request(sent, origin),
    onResponse: ({ to }, bytes) => log.response(bytes, to),
    pairs: () =>
      log
        .take()
        .map(({ text, parameters, result, error, rows = [] }) => [
          [text, ...parameters].join(' '),
          [error ?? result, ...rows].join(' '),
        ]),
  };
}

function ofMysql() {
  const pairs = [];
  const onResponse = ({ to, result }) => {
    const statement = to && statementOf(to.request, to.prepared);
    if (!statement) return;
    const rows = result.rows.map((row) => result.bytes.toString('latin1', ...row));
    const request = [statement.text, ...statement.parameters].join(' ');
    pairs.push([request, result.error?.text ?? rows.join(' ')]);
  };
  return { decoder: new MysqlDecoder(), onRequest() {}, onResponse, pairs: () => pairs };
}

function ofMongodb() {
  const pairs = [];
  const onResponse = ({ to }, bytes) =>
    to && pairs.push([JSON.stringify(to.body), JSON.stringify(messageIn(bytes)?.body)]);
  return { decoder: new MongodbDecoder(), onRequest() {}, onResponse, pairs: () => pairs };
}

export const readers = {
  redis: () => ofCalls(new RedisDecoder()),
  http: () => ofCalls(new HttpDecoder('server'), (call) => call.request.split('\r\n')[0]),
  postgres: ofPostgres,
  mysql: ofMysql,
  mongodb: ofMongodb,
};

export const decoders = {
  redis: () => new RedisDecoder(),
  http: () => new HttpDecoder('server'),
  postgres: () => new PostgresDecoder(),
  mysql: () => new MysqlDecoder(),
  mongodb: () => new MongodbDecoder(),
};

/** `chunks` are `['sent' | 'received', bytes]`. `passed` has the bytes of all frames, by side. */
export function read(protocol, chunks, reader = readers[protocol]()) {
  const unread = [];
  const reading = new Reading(reader.decoder, (bytes) => unread.push(bytes));
  const passed = { sent: [], received: [] };
  for (const [side, given] of chunks) {
    const chunk = typeof given === 'string' ? Buffer.from(given, 'latin1') : given;
    const isSent = side === 'sent';
    for (const { bytes, frame } of isSent ? reading.requests(chunk) : reading.responses(chunk)) {
      passed[side].push(bytes);
      if (frame) (isSent ? reader.onRequest : reader.onResponse)(frame, bytes);
    }
  }
  const [sent, received] = [Buffer.concat(passed.sent), Buffer.concat(passed.received)];
  return { pairs: reader.pairs(), unread, passed: { sent, received } };
}

export const bytesOf = (chunks, wanted) =>
  Buffer.concat(
    chunks.flatMap(([side, bytes]) => (side === wanted ? Buffer.from(bytes, 'latin1') : [])),
  );

/** Cuts each chunk into parts of `size` bytes, after a first part of `first` bytes. */
export const split = (chunks, size, first = size) =>
  chunks.flatMap(([side, given]) => {
    const bytes = Buffer.from(given, 'latin1');
    const parts = [];
    for (let at = 0; at < bytes.length; at += parts.length === 1 ? first : size)
      parts.push([side, bytes.subarray(at, at + (at === 0 ? first : size))]);
    return parts;
  });

/** Each way to cut the chunks in two at one offset, and then into single bytes. */
export function* everySplit(chunks) {
  const longest = Math.max(...chunks.map(([, bytes]) => bytes.length));
  for (let at = 1; at < longest; at++) yield split(chunks, longest, at);
  yield split(chunks, 1);
}
