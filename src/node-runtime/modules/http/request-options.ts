/** The arguments of http.request. */
import { RefusedError } from '../../loader/refused.ts';
import { checkType, invalidType } from '../arguments.ts';
import { codedError } from '../coded-error.ts';
import type { Socket } from '../net/socket.ts';
import { type HeaderInput, validateHeaderName } from './headers.ts';
import type { ParserOptions } from './parse.ts';

export type OnSocket = (error: Error | null, socket?: Socket) => void;
export type Connect = (options: RequestOptions, ready: OnSocket) => Socket | undefined;

export interface RequestOptions extends ParserOptions {
  readonly protocol?: string | null;
  readonly host?: string | null;
  readonly hostname?: string | null;
  readonly port?: number | string | null;
  readonly defaultPort?: number;
  readonly family?: number;
  readonly path?: string | null;
  readonly socketPath?: string;
  readonly method?: string;
  readonly headers?: HeaderInput;
  readonly auth?: string | null;
  readonly agent?: unknown;
  readonly _defaultAgent?: unknown;
  readonly timeout?: number | undefined;
  readonly setHost?: boolean;
  readonly setDefaultHeaders?: boolean;
  readonly uniqueHeaders?: readonly string[];
  readonly localAddress?: string;
  readonly signal?: AbortSignal;
  readonly createConnection?: Connect;
}

/** `(url, options?, callback?)` or `(options, callback?)`. */
export function requestArguments(values: readonly unknown[]): [RequestOptions, unknown] {
  const [first, second] = values;
  const url = typeof first === 'string' ? new URL(first) : first;
  const options: RequestOptions = {
    ...(url as object),
    ...(url instanceof URL ? urlOptions(url) : {}),
    ...(typeof second === 'object' ? second : {}),
  };
  const { method, path, timeout, socketPath } = options;
  if (socketPath) throw new RefusedError('http.request with a socketPath', 'use a TCP port');
  for (const name of ['hostname', 'host'] as const) {
    if (typeof (options[name] ?? '') === 'string') continue;
    throw invalidType(
      `options.${name}`,
      'of type string or one of undefined or null',
      options[name],
    );
  }
  checkType('options.method', method ?? '', 'string');
  if (method) validateHeaderName(method, 'Method');
  if (timeout !== undefined) checkType('timeout', timeout, 'number');
  if (/[^\u0021-\u00ff]/.test(path ?? '')) {
    const message = 'Request path contains unescaped characters';
    throw codedError('ERR_UNESCAPED_CHARACTERS', message, {}, TypeError);
  }
  return [options, values.find((value) => typeof value === 'function')];
}

function urlOptions(url: URL): RequestOptions {
  const auth = decodeURIComponent(url.username && `${url.username}:${url.password}`);
  return {
    protocol: url.protocol,
    hostname: url.hostname.replace(/^\[|\]$/g, ''),
    path: `${url.pathname}${url.search}`,
    ...(url.port === '' ? {} : { port: Number(url.port) }),
    ...(auth === '' ? {} : { auth }),
  };
}
