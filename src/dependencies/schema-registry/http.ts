/** HTTP/1.1 on one connection to the registry. */
import type { Connection, ConnectionHandler } from '../../host/network.ts';
import { readRequests } from '../../node-runtime/modules/http/read-requests.ts';
import { statusTexts } from '../../node-runtime/modules/http/status-texts.ts';
import type { RestRequest, RestResponse } from './respond.ts';

/** It must reply in the order of the requests. */
export type OnRequest = (request: RestRequest, reply: (response: RestResponse) => void) => void;

export function serveHttp(connection: Connection, onRequest: OnRequest): ConnectionHandler {
  return readRequests(connection, (head, text) => {
    const { method, url, shouldKeepAlive } = head;
    onRequest({ method, url, body: text }, ({ status, body }) => {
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
  });
}
