/** A stub or the endpoint of a flow: an HTTP/1.1 server that notes each request and responds. */

import * as z from 'zod';
import type { Program } from '../../host/host.ts';
import type { Connection, ConnectionHandler } from '../../host/network.ts';
import { headersOf } from '../../node-runtime/modules/http/parse.ts';
import { readRequests } from '../../node-runtime/modules/http/read-requests.ts';
import type {
  HttpCall,
  HttpResponse,
  Respond,
  StubResponse,
} from '../../services/declared/calls.ts';
import { pathMatcher } from '../../services/declared/calls.ts';
import { addressName } from '../../services/observed/router.ts';
import { addressOfUrl, headersSchema, parseResult } from './message.ts';

const responseSchema = z.strictObject({
  status: z.int().min(200).max(599).optional(),
  headers: headersSchema.optional(),
  body: z.unknown().optional(),
});

export const stubSchema = z.union([
  responseSchema.extend({ guessed: z.boolean().optional() }),
  z.custom<Respond>((given) => typeof given === 'function', 'expected a function'),
]);

/** The function that it returns throws if the stub gives anything but a response. */
export function respondOf(stub: StubResponse | Respond): Respond {
  if (typeof stub !== 'function') return () => stub;
  return (call) => parseResult(responseSchema, stub(call) ?? {}, '{ status, headers, body }');
}

export interface Endpoint {
  /** Its URL. */
  readonly name: string;
  readonly method?: string | undefined;
  readonly respond?: Respond | undefined;
}

/** A request matches if it has the end's origin and method, and its path starts with the end's. */
export function isCallOf(end: Endpoint, call: { method: string; url: string }): boolean {
  return (
    addressName(addressOfUrl(call.url)) === addressName(addressOfUrl(end.name)) &&
    pathMatcher(end.name)(new URL(call.url).pathname) &&
    (end.method === undefined || end.method.toUpperCase() === call.method)
  );
}

export interface EndpointRole {
  readonly ends: readonly Endpoint[];
  onCall(call: HttpCall, status: number, peer: string): void;
  /** Whether the body is the value of a bad record, for which `respond` may throw. */
  isBadValue(body: string): boolean;
  /** A `respond` callback threw. */
  onProblem(problem: string): void;
}

export function endpointProgram(role: EndpointRole): Program {
  return (host) => {
    const urls = role.ends.map(({ name }) => new URL(name));
    for (const url of new Map(urls.map((one) => [one.origin, one])).values()) {
      const { port } = addressOfUrl(url.href);
      const accept = (connection: Connection) => serve(connection, url.origin, role);
      host.network.listen(port, accept, () => {});
    }
    return { stop: () => host.exit(0, 'asked to stop') };
  };
}

function serve(connection: Connection, origin: string, role: EndpointRole): ConnectionHandler {
  return readRequests(connection, (head, text) => {
    const pairs = Object.entries(headersOf(head.headers));
    const call: HttpCall = {
      method: head.method,
      url: `${origin}${head.url.startsWith('/') ? head.url : '/'}`,
      headers: Object.fromEntries(pairs.map(([name, value]) => [name, String(value)])),
      body: text,
    };
    const { status, headers, body } = responseTo(call, role);
    role.onCall(call, status, connection.peer);
    const hasBody = status !== 204 && status !== 304 && call.method !== 'HEAD';
    const length = `content-length: ${hasBody ? Buffer.byteLength(body) : 0}`;
    const fields = { 'content-type': 'application/json', ...headers };
    const lines = Object.entries(fields).map(([name, value]) => `${name}: ${value}\r\n`);
    const start = `HTTP/1.1 ${status} \r\n${lines.join('')}${length}\r\n\r\n`;
    connection.write(new TextEncoder().encode(hasBody ? start + body : start));
    if (!head.shouldKeepAlive) connection.close();
  });
}

function responseTo(call: HttpCall, role: EndpointRole): HttpResponse {
  const end = role.ends.find((one) => one.respond !== undefined && isCallOf(one, call));
  try {
    const { status = 200, headers: given = {}, body = {} } = end?.respond?.(call) ?? {};
    const headers = Object.fromEntries(
      Object.entries(given).map(([name, value]) => [name.toLowerCase(), value]),
    );
    return { status, headers, body: typeof body === 'string' ? body : JSON.stringify(body) };
  } catch (error) {
    if (role.isBadValue(call.body)) return { status: 400, headers: {}, body: '{}' };
    role.onProblem(`respond threw ${String(error)} for ${call.method} ${call.url}`);
    return { status: 500, headers: {}, body: '{}' };
  }
}
