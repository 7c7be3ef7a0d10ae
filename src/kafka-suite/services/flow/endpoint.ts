/** The recording endpoint of a flow: an HTTP/1.1 server that notes each request and responds. */

import type { Program } from '../../../host/host.ts';
import type { Connection, ConnectionHandler } from '../../../host/network.ts';
import {
  headersOf,
  type MessageHead,
  MessageParser,
} from '../../../node-runtime/modules/http/parse.ts';
import { type Expectation, isFlow } from '../results/declare.ts';
import { allEndsOf, type End, isCallOf } from './ends.ts';
import type { HttpCall } from './flow.ts';

/** The HTTP ends of the flows, by host name. Each host is a machine. */
export function endpointsOf(expected: readonly Expectation[]): Map<string, End[]> {
  const hosts = new Map<string, End[]>();
  for (const end of expected.filter(isFlow).flatMap(allEndsOf)) {
    if (end.kind !== 'http') continue;
    const { hostname } = new URL(end.name);
    hosts.set(hostname, [...(hosts.get(hostname) ?? []), end]);
  }
  return hosts;
}

export interface EndpointRole {
  readonly ends: readonly End[];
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
      const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
      const accept = (connection: Connection) => serve(connection, url.origin, role);
      host.network.listen(port, accept, () => {});
    }
    return { stop: () => host.exit(0, 'asked to stop') };
  };
}

function serve(connection: Connection, origin: string, role: EndpointRole): ConnectionHandler {
  let head: MessageHead;
  let chunks: Uint8Array[] = [];
  const parser = new MessageParser('request', {
    onHead(received) {
      [head, chunks] = [received, []];
      return false;
    },
    onBody: (bytes) => void chunks.push(Uint8Array.from(bytes)),
    onEnd() {
      const pairs = Object.entries(headersOf(head.headers));
      const call: HttpCall = {
        method: head.method,
        url: `${origin}${head.url.startsWith('/') ? head.url : '/'}`,
        headers: Object.fromEntries(pairs.map(([name, value]) => [name, String(value)])),
        body: Buffer.concat(chunks).toString(),
      };
      const { status, body } = responseTo(call, role);
      role.onCall(call, status, connection.peer);
      const hasBody = status !== 204 && status !== 304 && call.method !== 'HEAD';
      const length = `content-length: ${hasBody ? Buffer.byteLength(body) : 0}`;
      const start = `HTTP/1.1 ${status} \r\ncontent-type: application/json\r\n${length}\r\n\r\n`;
      connection.write(new TextEncoder().encode(hasBody ? start + body : start));
      if (!head.shouldKeepAlive) connection.close();
    },
  });
  return {
    onData(bytes) {
      if (parser.execute(Buffer.from(bytes)) instanceof Error) connection.close();
    },
    onClose() {},
  };
}

function responseTo(call: HttpCall, role: EndpointRole): { status: number; body: string } {
  const end = role.ends.find((one) => one.respond !== undefined && isCallOf(one, call));
  try {
    const { status = 200, body = {} } = end?.respond?.(call) ?? {};
    return { status, body: typeof body === 'string' ? body : JSON.stringify(body) };
  } catch (error) {
    if (role.isBadValue(call.body)) return { status: 400, body: '{}' };
    role.onProblem(`respond threw ${String(error)} for ${call.method} ${call.url}`);
    return { status: 500, body: '{}' };
  }
}
