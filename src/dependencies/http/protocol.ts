/** HTTP/1.1 without pipelining. The first bytes of a connection tell whether it is that. */

import { opaque, type Protocol } from '../../services/effects/protocol.ts';
import { otherProtocol } from './other-protocols.ts';

const mostEarlyBytes = 1 << 16;
const statuses = [
  '503 Service Unavailable',
  '500 Internal Server Error',
  '429 Too Many Requests',
  '502 Bad Gateway',
];

const responseWith = (status: string): Buffer =>
  Buffer.from(`HTTP/1.1 ${status}\r\ncontent-length: 0\r\nconnection: close\r\n\r\n`);

export function httpProtocol(host: string): Protocol {
  let sent = 0;
  let other: Protocol | undefined;
  /** What a server has sent before the first request. It may end within a frame. */
  let early = Buffer.alloc(0);
  return {
    request(bytes) {
      const line = /^([A-Z]{3,10}) (\S+) HTTP\/1\.[01]\r\n/.exec(
        bytes.toString('latin1', 0, 8_192),
      );
      if (line === null && sent === 0) other ??= otherProtocol(host, bytes);
      if (other && line === null) return other.request(bytes);
      other = undefined;
      if (line === null) return opaque(bytes);
      // Later segments are often ids, which would make a point of each request.
      const path = /^(\/(api|v\d+))*(\/[a-z_-]{1,40}(?=[/?]|$))?/i.exec(line[2]!)![0];
      return {
        length: bytes.length,
        id: ++sent,
        effect: { effect: 'http', operation: `${line[1]} ${host}${path}`.slice(0, 300) },
        // The headers of a retry can differ, by a counter or a signature.
        retryKey: () => bytes.toString('latin1').replace(/\r\n.*?\r\n\r\n/s, ' '),
        fail(isRetriable, variant = 0) {
          const status = statuses[isRetriable ? variant % statuses.length : 1];
          return { request: null, response: responseWith(status!) };
        },
        failAfter: () => responseWith('504 Gateway Timeout'),
      };
    },
    response(bytes) {
      if (sent === 0 && other === undefined && early.length < mostEarlyBytes)
        early = Buffer.concat([early, bytes]);
      while (other && early.length > 0) {
        const { length = Infinity } = other.response(Buffer.concat([early, bytes])) ?? {};
        if (length === Infinity) return null;
        const rest = length - early.length;
        early = early.subarray(length);
        if (rest > 0) return { length: rest, id: 0 };
      }
      if (other) return other.response(bytes);
      const isInterim = /^HTTP\/1\.1 10[023] /.test(bytes.toString('latin1', 0, 13));
      return { length: bytes.length, id: isInterim ? null : sent };
    },
  };
}
