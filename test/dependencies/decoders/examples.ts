/** One short connection of each protocol, with the pairs of request and reply that it has. */
import { bytesOf as bsonOf } from '../../../src/dependencies/mongodb/bson.ts';
import { encodeRequest, encodeResponse } from '../../../src/dependencies/mongodb/wire.ts';
import { greeting, loginPacket, ok, packet, query } from '../../../src/dependencies/mysql/wire.ts';
import * as pg from '../../../src/dependencies/postgres/wire.ts';
import { encode } from '../../../src/dependencies/redis/real/resp.ts';

const joined = (...parts) => Buffer.concat(parts.map((one) => Buffer.from(one, 'latin1')));
const ready = pg.messageOf('Z', Buffer.from('I'));
const found = (id) => encodeResponse(bsonOf({ ok: true }), { id, isLegacy: false });

export const examples = {
  redis: {
    chunks: [
      [
        'sent',
        joined(encode('HELLO', '3'), encode('SUBSCRIBE', 'a', 'b'), encode('SET', 'k', 'v')),
      ],
      ['received', '%0\r\n>3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n'],
      [
        'received',
        '>3\r\n$9\r\nsubscribe\r\n$1\r\nb\r\n:2\r\n>3\r\n+message\r\n+a\r\n+x\r\n+OK\r\n',
      ],
      ['sent', 'GET "k"\r\n\r\n'],
      ['received', '|1\r\n+ttl\r\n:3\r\n$1\r\nv\r\n'],
    ],
    pairs: [
      ['SUBSCRIBE a b', 'subscribe b 2'],
      ['SET k v', 'OK'],
      ['GET k', 'v'],
    ],
  },
  http: {
    chunks: [
      ['sent', 'QUERY /a HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n'],
      ['sent', 'HEAD /b HTTP/1.1\r\n\r\nGET /c HTTP/1.1\r\n\r\n'],
      ['received', 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\ncontent-length: 12\r\n\r\n'],
      ['received', 'HTTP/1.1 500HTTP/1.1 404 \r\ncontent-length: 9\r\n\r\nHTTP/1.0 201\r\n\r\nend'],
    ],
    pairs: [
      ['QUERY /a HTTP/1.1', '200 HTTP/1.1 500'],
      ['HEAD /b HTTP/1.1', '404 '],
      ['GET /c HTTP/1.1', '201 end'],
    ],
  },
  postgres: {
    chunks: [
      ['sent', joined(pg.startUpPacket({ user: 'app' }))],
      ['received', joined(pg.messageOf('R', 0), ready)],
      ['sent', joined(pg.query('delete from a'), pg.query('delete from b'))],
      ['received', joined(pg.messageOf('A', 1, 'c', ''), pg.messageOf('C', 'DELETE 1'), ready)],
      ['received', joined(pg.messageOf('E', 'C42P01', 'Mno b', ''), ready)],
    ],
    pairs: [
      ['delete from a', 'DELETE 1'],
      ['delete from b', '42P01: no b'],
    ],
  },
  mysql: {
    chunks: [
      ['received', greeting('8.0', 1, false)],
      ['sent', loginPacket('app', { flags: 0, collation: 45, database: '' })],
      ['received', ok(2)],
      ['sent', joined(query('delete from a'), query('delete from b'))],
      ['received', joined(ok(1), packet(1, [0xff, 1, 4], '#42S02no b'))],
    ],
    pairs: [
      ['delete from a', ''],
      ['delete from b', '42S02 no b'],
    ],
  },
  mongodb: {
    chunks: [
      ['sent', joined(encodeRequest({ find: 'a' }, 1), encodeRequest({ find: 'b' }, 2))],
      ['received', joined(found(2), found(9), found(1))],
    ],
    pairs: [
      ['{"find":"b"}', '{"ok":true}'],
      ['{"find":"a"}', '{"ok":true}'],
    ],
  },
};
