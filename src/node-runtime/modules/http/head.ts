/** Completes the head of a message: how its body is framed, and whether the connection stays. */
import { codedError } from '../coded-error.ts';
import { type Field, headerLines } from './headers.ts';
import type { OutgoingMessage } from './outgoing.ts';

export function fixHead(
  message: OutgoingMessage,
  firstLine: string,
  fields: Field[] = [...message.outgoing.headers.values()],
): void {
  const state = message.outgoing;
  const given = (key: string): string | undefined =>
    fields.findLast(([name]) => `${name}`.toLowerCase() === key)?.[1]?.toString();
  const add = (name: string, value: string | number): boolean => {
    const key = name.toLowerCase();
    return given(key) === undefined && !state.removed.has(key) && fields.push([name, value]) > 0;
  };
  const [connection, length] = [given('connection'), given('content-length')];
  const isFramed = length !== undefined || given('transfer-encoding') !== undefined;
  const isChunked = (): boolean => /\bchunked\b/i.test(given('transfer-encoding') ?? '');
  if (message.sendDate) add('Date', new Date(state.wallMs()).toUTCString());
  if (isChunked() && / [23]04 /.test(firstLine)) message.shouldKeepAlive = false;

  const canStay = length !== undefined || message.useChunkedEncodingByDefault || 'agent' in message;
  state.isLast = connection ? /\bclose\b/i.test(connection) : !(message.shouldKeepAlive && canStay);
  if (connection && !state.isLast) message.shouldKeepAlive = true;
  const stays = !state.isLast && !message.maxRequestsOnConnectionReached;
  if (add('Connection', stays ? 'keep-alive' : 'close') && stays && state.keepAliveHint) {
    add('Keep-Alive', state.keepAliveHint);
  }

  if (!isFramed && message._hasBody) {
    const isSized = state.length !== null && given('trailer') === undefined;
    const hasEnd =
      message.useChunkedEncodingByDefault &&
      ((isSized && add('Content-Length', `${state.length}`)) ||
        add('Transfer-Encoding', 'chunked'));
    // Otherwise the end of the connection marks the end of the body.
    if (!hasEnd) state.isLast = true;
  }
  if (length !== undefined) state.length = Number(length);
  message.chunkedEncoding = isChunked() && message._hasBody;
  if (given('trailer') !== undefined && !isChunked()) {
    throw codedError(
      'ERR_HTTP_TRAILER_INVALID',
      'Trailers are invalid with this transfer encoding',
    );
  }
  const unique = state.uniqueHeaders?.map((name) => name.toLowerCase()) ?? [];
  const joined = fields.map(
    ([name, value]): Field =>
      Array.isArray(value) && unique.includes(`${name}`.toLowerCase())
        ? [name, value.join('; ')]
        : [name, value],
  );
  message._header = `${firstLine}\r\n${headerLines(joined)}\r\n`;
}
