/** The receiving side of a simulated HTTP/1.1 server that needs only whole requests. */
import type { Connection, ConnectionHandler } from '../../../host/network.ts';
import { type MessageHead, MessageParser } from './parse.ts';

/** Calls `onRequest` for each complete request. Malformed input closes the connection. */
export function readRequests(
  connection: Connection,
  onRequest: (head: MessageHead, body: string) => void,
): ConnectionHandler {
  let head: MessageHead;
  let chunks: Uint8Array[] = [];
  const parser = new MessageParser('request', {
    onHead(received) {
      [head, chunks] = [received, []];
      return false;
    },
    onBody: (bytes) => void chunks.push(Uint8Array.from(bytes)),
    onEnd: () => onRequest(head, Buffer.concat(chunks).toString()),
  });
  return {
    onData(bytes) {
      if (parser.execute(Buffer.from(bytes)) instanceof Error) connection.close();
    },
    onClose() {},
  };
}
