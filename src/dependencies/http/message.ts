/** HTTP messages as a scenario's callbacks see them. */

import * as z from 'zod';
import { explain } from '../../harness/scenario/input-error.ts';
import { token } from '../../node-runtime/modules/http/headers.ts';
import type { HttpCall, HttpResponse } from '../../services/declared/calls.ts';

export { addressOfUrl } from '../../services/declared/calls.ts';

/** A request of the load. */
export interface HttpRequest {
  /** The default is the `method` of the load, or POST. */
  readonly method?: string | undefined;
  /** Resolved against the load's `http` as a link is: `/orders/7`, `?id=7`, or a whole URL. */
  readonly path?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Text and bytes are sent as they are, URLSearchParams as a form, and anything else as JSON. */
  readonly body?: unknown;
  /** The key for a flow with `order: 'per-key'`. It is not sent. */
  readonly key?: string | undefined;
}

export interface EncodedRequest {
  readonly call: HttpCall;
  readonly bytes: Uint8Array;
}

export const methodSchema = z.string().regex(/^[a-z]{3,20}$/i, 'expected a method such as POST');
export const headersSchema = z.record(
  z.string().regex(token, 'expected a header name'),
  z.string().regex(/^[^\r\n]*$/, 'a header has one line'),
);

const requestSchema = z.strictObject({
  method: methodSchema.optional(),
  path: z.string().optional(),
  headers: headersSchema.optional(),
  body: z.unknown().optional(),
  key: z.string().optional(),
});

export const isAccepted = (response: HttpResponse | null): response is HttpResponse =>
  response !== null && response.status >= 200 && response.status < 300;

/** Checks what a callback of the scenario returned. The Error names the expected `shape`. */
export function parseResult<T>(schema: z.ZodType<T>, given: unknown, shape: string): T {
  if (given instanceof Promise) throw new Error(`expected ${shape}: it is a promise`);
  const { data, error } = schema.safeParse(given);
  if (error !== undefined) throw new Error(`expected ${shape}: ${explain(error, given)}`);
  return data;
}

/** `given` overrides `defaults`. Throws an Error that says what is wrong with it. */
export function encodeRequest(base: string, defaults: HttpRequest, given: unknown): EncodedRequest {
  const shape = '{ body } with an optional method, path, headers and key';
  const data = parseResult(requestSchema, given, shape);
  const url = new URL(data.path ?? defaults.path ?? '', base);
  const method = (data.method ?? defaults.method ?? 'POST').toUpperCase();
  const [type, body] = contentOf(data.body);
  const headers: Record<string, string> = type === null ? {} : { 'content-type': type };
  for (const [name, value] of Object.entries({ ...defaults.headers, ...data.headers }))
    headers[name.toLowerCase()] = value;
  const sent = { host: url.host, ...headers, 'content-length': body.length, connection: 'close' };
  const lines = Object.entries(sent).map(([name, value]) => `${name}: ${value}\r\n`);
  const head = `${method} ${url.pathname}${url.search} HTTP/1.1\r\n${lines.join('')}\r\n`;
  return {
    call: { method, url: url.href, headers, body: body.toString() },
    bytes: Buffer.concat([Buffer.from(head), body]),
  };
}

function contentOf(body: unknown): [type: string | null, bytes: Buffer] {
  if (body === undefined) return [null, Buffer.alloc(0)];
  if (body instanceof Uint8Array) return ['application/octet-stream', Buffer.from(body)];
  if (body instanceof URLSearchParams)
    return ['application/x-www-form-urlencoded', Buffer.from(String(body))];
  if (typeof body !== 'string') return ['application/json', Buffer.from(JSON.stringify(body))];
  return [/^\s*[[{]/.test(body) ? 'application/json' : 'text/plain', Buffer.from(body)];
}

/** Whether a request was accepted. GraphQL rejects a mutation with status 200 and `errors`. */
export function isFulfilled(exchanged: {
  call: Pick<HttpCall, 'body'>;
  response: HttpResponse | null;
}): boolean {
  const { call, response } = exchanged;
  if (!isAccepted(response) || !/"query"\s*:\s*"(\s|\\n)*mutation\b/.test(call.body))
    return isAccepted(response);
  try {
    return !(JSON.parse(response.body).errors?.length > 0);
  } catch {
    return true;
  }
}
