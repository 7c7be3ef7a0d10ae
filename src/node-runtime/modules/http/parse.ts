/** Reads HTTP/1 messages out of a stream of bytes. */

import { HTTPParser } from 'http-parser-js';
import { codedError } from '../coded-error.ts';
import { token } from './headers.ts';

export interface MessageHead {
  readonly versionMajor: number;
  readonly versionMinor: number;
  /** Names and values in turn, as they came. */
  readonly headers: readonly string[];
  readonly method: string;
  readonly url: string;
  readonly statusCode: number;
  readonly statusMessage: string;
  readonly upgrade: boolean;
  readonly shouldKeepAlive: boolean;
}

export interface MessageEvents {
  onBegin?(): void;
  /** True: the message has no body, whatever its head says. `upgrade`: what follows is not HTTP. */
  onHead(head: MessageHead): boolean | 'upgrade';
  onBody(bytes: Uint8Array): void;
  onEnd(trailers: readonly string[]): void;
}

/** By Node's names. */
export interface ParserOptions {
  readonly maxHeaderSize?: number | undefined;
  readonly maxHeadersCount?: number | null | undefined;
  readonly insecureHTTPParser?: boolean | undefined;
  readonly joinDuplicateHeaders?: boolean | undefined;
  /** The parser reads no byte after the end of the first message. Node has no such option. */
  readonly readsOne?: boolean;
  /** Accepts any headers that leave the body's length certain. Node has no such option. */
  readonly isTolerant?: boolean;
}

type RawHead = Omit<MessageHead, 'method'> & { readonly method: number };
type Hooks = Record<number, (...values: never[]) => unknown>;

/** A state of the package's parser that ends its loop. */
const stop = (): boolean => true;

const sliceBytes = 16_384;
export const maxHeaderSize = 16_384;

// The default, ASCII, drops the highest bit of each byte.
Object.assign(HTTPParser, { encoding: 'latin1' });

export const methods: readonly string[] = [...HTTPParser.methods].sort();

export class MessageParser {
  readonly #parser: { execute(bytes: Buffer): unknown; finish(): unknown };

  constructor(kind: 'request' | 'response', events: MessageEvents, options: ParserOptions = {}) {
    const parser = new HTTPParser(kind === 'request' ? HTTPParser.REQUEST : HTTPParser.RESPONSE);
    let trailers: readonly string[] = [];
    const hooks = parser as unknown as Hooks;
    hooks[HTTPParser.kOnHeadersComplete] = (raw: RawHead) => {
      const method = HTTPParser.methods[raw.method] ?? '';
      const headers = raw.headers.slice(0, 2 * (options.maxHeadersCount ?? 1000) || undefined);
      const skip = events.onHead({ ...raw, headers, method });
      if (skip === 'upgrade') return 2;
      // The package takes an offer to upgrade for the end of the message, also if it is ignored.
      if (method !== 'CONNECT') Object.assign(raw, { upgrade: false });
      // The package misses `chunked` after another coding, as in `gzip, chunked`.
      const encoding = String(headersOf(raw.headers)['transfer-encoding']);
      if (!raw.upgrade) Object.assign(parser, { isChunked: /(^|,)\s*chunked$/i.test(encoding) });
      return skip;
    };
    hooks[HTTPParser.kOnBody] = (bytes: Uint8Array, offset: number, length: number) =>
      events.onBody(bytes.subarray(offset, offset + length));
    hooks[HTTPParser.kOnHeaders] = (found: string[]) => {
      trailers = found;
    };
    hooks[HTTPParser.kOnMessageComplete] = () => {
      const found = trailers;
      trailers = [];
      if (options.readsOne) Object.assign(parser, { REQUEST_LINE: stop, RESPONSE_LINE: stop });
      events.onEnd(found);
    };
    if (options.isTolerant) Object.assign(parser, { maxHeaderSize: Infinity });
    checkLines(parser as unknown as LineReader, events, options);
    this.#parser = parser;
  }

  /** Whether it reads a body that lasts until the connection closes. */
  get readsUntilClose(): boolean {
    return (this.#parser as unknown as LineReader).state === 'BODY_RAW';
  }

  /** Gives the number of bytes that were read, fewer behind an upgrade, or what is wrong. */
  execute(bytes: Buffer): number | Error {
    // The parser counts all of a chunk that begins with a head against the limit of heads.
    for (let at = 0; at < bytes.length; at += sliceBytes) {
      const slice = bytes.subarray(at, at + sliceBytes);
      const read = this.#parser.execute(slice) as number | Error;
      if (read instanceof Error) {
        const { code = 'HPE_STRICT', reason = 'Invalid message' } = read as {
          code?: string;
          reason?: string;
        };
        return Object.assign(parseError(code, reason), { rawPacket: bytes });
      }
      if (read < slice.length) return at + read;
    }
    return bytes.length;
  }

  /** The stream has ended; gives what is wrong with that. */
  finish(): Error | undefined {
    return this.#parser.finish()
      ? parseError('HPE_INVALID_EOF_STATE', 'Invalid EOF state')
      : undefined;
  }
}

const parseError = (code: string, reason: string): Error =>
  codedError(code, `Parse Error: ${reason}`, { reason });

interface LineReader {
  readonly state: string;
  /** The part of a line that has arrived. */
  readonly line: string;
  readonly info: { readonly headers: readonly string[] };
  consumeLine(): string | undefined;
}

/** The package accepts messages that Node rejects, so each line is checked as it is read. */
function checkLines(reader: LineReader, events: MessageEvents, options: ParserOptions): void {
  const consumeLine = reader.consumeLine.bind(reader);
  let headBytes = 0;
  reader.consumeLine = () => {
    const begins = reader.state.endsWith('_LINE') && reader.line === '';
    const line = consumeLine();
    const text = line ?? reader.line;
    if (begins && text !== '') events.onBegin?.();
    if (reader.state !== 'HEADER') headBytes = 0;
    if (headBytes + text.length > (options.maxHeaderSize || maxHeaderSize)) {
      throw parseError('HPE_HEADER_OVERFLOW', 'Header overflow');
    }
    headBytes += line?.length ?? 0;
    const start = text.trim().split(' ', 1)[0] as string;
    if (reader.state === 'REQUEST_LINE' && !methods.some((one) => one.startsWith(start))) {
      throw parseError('HPE_INVALID_METHOD', 'Invalid method encountered');
    }
    if (reader.state === 'RESPONSE_LINE' && !'HTTP/'.startsWith(start.slice(0, 5))) {
      throw parseError('HPE_INVALID_CONSTANT', 'Expected HTTP/');
    }
    if (line !== undefined && !options.insecureHTTPParser) checkLine(reader, line, options);
    return line;
  };
}

function checkLine({ state, info }: LineReader, line: string, { isTolerant }: ParserOptions): void {
  if (state === 'BODY_CHUNKHEAD' && !/^[\da-f]+(;|$)/i.test(line)) {
    throw parseError('HPE_INVALID_CHUNK_SIZE', 'Invalid character in chunk size');
  }
  if (state !== 'HEADER') return;
  if (line !== '') {
    if (isTolerant || token.test(/^([^:]*):/.exec(line)?.[1] ?? '')) return;
    throw parseError('HPE_INVALID_HEADER_TOKEN', 'Invalid header token');
  }
  const { 'content-length': length, 'transfer-encoding': encoding } = headersOf(
    info.headers,
    !isTolerant,
  );
  if (length === undefined) return;
  if ((encoding !== undefined && !isTolerant) || length.includes(',')) {
    throw parseError('HPE_UNEXPECTED_CONTENT_LENGTH', 'The body has more than one length');
  }
  if (!/^\d+$/.test(`${length}`)) {
    throw parseError('HPE_INVALID_CONTENT_LENGTH', 'Invalid character in Content-Length');
  }
}

const joined = new Set([
  'age',
  'authorization',
  'content-length',
  'content-type',
  'etag',
  'expires',
  'if-unmodified-since',
]);
for (const name of ['from', 'host', 'if-modified-since', 'last-modified', 'location', 'referer']) {
  joined.add(name);
}
for (const name of ['max-forwards', 'proxy-authorization', 'retry-after', 'server', 'user-agent']) {
  joined.add(name);
}

/** Headers by their small names, as Node joins those that come more than once. */
export function headersOf(
  raw: readonly string[],
  joinsAll = false,
): Record<string, string | string[]> {
  const headers: Record<string, string | string[]> = {};
  for (let index = 0; index < raw.length; index += 2) {
    const name = (raw[index] as string).toLowerCase();
    const value = raw[index + 1] as string;
    const before = headers[name];
    if (name === 'set-cookie') headers[name] = [...((before as string[] | undefined) ?? []), value];
    else if (!Object.hasOwn(headers, name)) headers[name] = value;
    else if (joinsAll || !joined.has(name))
      headers[name] = `${before as string}${name === 'cookie' ? '; ' : ', '}${value}`;
  }
  return headers;
}
