/** HTTP/1.1 on one connection to the registry. */
import type { Connection, ConnectionHandler } from '../../host/network.ts';
import { type MessageHead, MessageParser } from '../../node-runtime/modules/http/parse.ts';
import { statusTexts } from '../../node-runtime/modules/http/status-texts.ts';
import type { RestRequest, RestResponse } from './respond.ts';

/** It must reply in the order of the requests. */
export type OnRequest = (request: RestRequest, reply: (response: RestResponse) => void) => void;

export function serveHttp(connection: Connection, onRequest: OnRequest): ConnectionHandler {
  let head: MessageHead;
  let chunks: Uint8Array[] = [];
  const parser = new MessageParser('request', {
    onHead(received) {
      [head, chunks] = [received, []];
      return false;
    },
    onBody: (bytes) => void chunks.push(Uint8Array.from(bytes)),
    onEnd() {
      const { method, url, shouldKeepAlive } = head;
      onRequest({ method, url, body: Buffer.concat(chunks).toString() }, ({ status, body }) => {
        const lines = [
          `HTTP/1.1 ${status} ${statusTexts[status]}`,
          'Content-Type: application/vnd.schemaregistry.v1+json',
          `Content-Length: ${Buffer.byteLength(body)}`,
          ...(shouldKeepAlive ? [] : ['Connection: close']),
          '',
          method === 'HEAD' ? '' : body,
        ];
        connection.write(new TextEncoder().encode(lines.join('\r\n')));
        if (!shouldKeepAlive) connection.close();
      });
    },
  });
  return {
    onData(bytes) {
      if (parser.execute(Buffer.from(bytes)) instanceof Error) connection.close();
    },
    onClose() {},
  };
}
