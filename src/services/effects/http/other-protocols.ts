/** Fault points for a connection whose requests are not understood. An error is a reset. */

import type { Protocol } from '../../observed/protocol.ts';

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const [data, headers, endsStream, headerBytes] = [0, 1, 1, 9];

export const otherProtocol = (host: string, first: Buffer): Protocol =>
  first.toString('latin1', 0, preface.length) === preface
    ? http2Protocol(host)
    : bytesProtocol(host);

/** Each write is a request, and the next bytes from the server are its response. */
function bytesProtocol(host: string): Protocol {
  const effect = { effect: 'request', operation: `bytes to ${host}` } as const;
  return {
    request: ({ length }) => ({ length, id: 0, effect }),
    response: ({ length }) => ({ length, id: 0 }),
  };
}

function frameIn(bytes: Buffer): { length: number; stream: number; hasContent: boolean } | null {
  const length = headerBytes + (bytes.length < headerBytes ? 0 : bytes.readUIntBE(0, 3));
  if (bytes.length < length) return null;
  const hasContent =
    bytes[3] === data
      ? length > headerBytes
      : bytes[3] === headers && (bytes[4]! & endsStream) !== 0;
  return { length, stream: bytes.readInt32BE(5), hasContent };
}

/** As gRPC uses it. Pings, settings and window updates are no requests, and no responses. */
function http2Protocol(host: string): Protocol {
  const effect = { effect: 'request', operation: `HTTP/2 request to ${host}` } as const;
  let isNew = true;
  return {
    request(bytes) {
      const frame = isNew
        ? { length: preface.length, stream: 0, hasContent: false }
        : frameIn(bytes);
      isNew = false;
      return (
        frame && {
          length: frame.length,
          id: frame.stream,
          effect: frame.hasContent ? effect : undefined,
        }
      );
    },
    response(bytes) {
      const frame = frameIn(bytes);
      return frame && { length: frame.length, id: frame.hasContent ? frame.stream : null };
    },
  };
}
