/**
 * The control door: the operations as HTTP and JSON, on loopback. A page in a browser of this
 * computer must not get in: its requests name an origin, or reach us by a name that is not ours.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { parseEditedJson } from '../../base/edited-json.ts';
import { loopback as host } from '../addresses.ts';
import { type LiveCluster, NotInTime } from '../live-cluster.ts';
import { hasLoopbackHost } from './local-request.ts';
import { openApi } from './open-api.ts';
import { type OperationName, operations, perform, WrongInput } from './operations.ts';

/** A plan of ten thousand faults fits. */
const mostBodyBytes = 8 * 1024 * 1024;

export interface ControlDoor {
  /** `http://127.0.0.1:9099` */
  readonly url: string;
  close(): void;
}

/** Rejects where the port is not to be had; 0 takes a free one. */
export async function listenForControl(cluster: LiveCluster, port: number): Promise<ControlDoor> {
  const server = createServer((request, response) => {
    respond(cluster, request, response).catch(() => response.destroy());
  });
  const actual = await listen(server, port);
  return {
    url: `http://${host}:${actual}`,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

function listen(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => resolve((server.address() as AddressInfo).port));
  });
}

async function respond(
  cluster: LiveCluster,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const [status, body] = await answer(cluster, request);
  const bytes = Buffer.from(`${JSON.stringify(body, null, 2)}\n`);
  response.writeHead(status, {
    'content-type': 'application/json',
    'content-length': bytes.length,
    'cache-control': 'no-store',
  });
  response.end(bytes);
}

type Answered = readonly [status: number, body: unknown];

const problem = (status: number, error: string): Answered => [status, { error }];

async function answer(cluster: LiveCluster, request: IncomingMessage): Promise<Answered> {
  const foreign = foreignness(request);
  if (foreign !== null) return problem(403, foreign);
  const { pathname } = new URL(request.url ?? '/', 'http://localhost');
  if (pathname === '/' || pathname === '/openapi.json') {
    return request.method === 'GET' ? [200, openApi()] : problem(405, 'only GET is allowed');
  }
  const found = operationAt(request.method ?? '', pathname);
  if (typeof found === 'string') return problem(404, found);
  const body = await readBody(request);
  if (body === null) return problem(413, `the request body exceeds ${mostBodyBytes} bytes`);
  try {
    const given = body === '' ? {} : (parseEditedJson(body) as object);
    return [200, await perform(found.name, { ...given, ...found.fields }, cluster)];
  } catch (error) {
    return problem(statusOf(error), (error as Error).message);
  }
}

function statusOf(error: unknown): number {
  if (error instanceof WrongInput || error instanceof SyntaxError) return 400;
  if (error instanceof NotInTime) return 408;
  // What is well said, and cannot be just now.
  return error instanceof RangeError ? 409 : 500;
}

/** Why this does not come from a program of this computer; null when it does. */
function foreignness(request: IncomingMessage): string | null {
  const { headers } = request;
  if (!hasLoopbackHost(request)) return `the Host header must be ${host}`;
  const isOfPage = headers.origin !== undefined || headers['sec-fetch-site'] !== undefined;
  return isOfPage ? 'requests from web pages are not allowed' : null;
}

interface Found {
  readonly name: OperationName;
  readonly fields: Record<string, string>;
}

/** The operation, or what there is instead. */
function operationAt(method: string, pathname: string): Found | string {
  for (const [name, { method: own, path }] of Object.entries(operations)) {
    const pattern = new RegExp(`^${path.replace(/\{(\w+)\}/g, '(?<$1>[^/]+)')}/?$`);
    const match = pattern.exec(pathname);
    if (match !== null && own === method) {
      return { name: name as OperationName, fields: { ...match.groups } };
    }
  }
  const all = Object.values(operations).map(({ method: own, path }) => `${own} ${path}`);
  return `there is no route ${method} ${pathname}. The routes are ${all.join(', ')} and GET /openapi.json`;
}

/** Null where it is too long. */
async function readBody(request: IncomingMessage): Promise<string | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request) {
    bytes += (chunk as Buffer).length;
    if (bytes > mostBodyBytes) return null;
    chunks.push(chunk as Buffer);
  }
  return Buffer.concat(chunks).toString('utf8');
}
