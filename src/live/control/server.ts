/** The control API: the operations as HTTP and JSON, and the routes for monitoring. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { parseEditedJson } from '../../base/edited-json.ts';
import { addressText, reachable } from '../addresses.ts';
import { type LiveCluster, NotInTime } from '../live-cluster.ts';
import { type ControlOptions, denial } from './access.ts';
import { openApi } from './open-api.ts';
import { type OperationName, operations, perform, WrongInput } from './operations.ts';
import { probes, type Reply } from './probes.ts';

/** A plan of ten thousand faults fits. */
const mostBodyBytes = 8 * 1024 * 1024;

export interface ControlDoor {
  /** `http://127.0.0.1:9099` */
  readonly url: string;
  close(): void;
}

/** Rejects if the port cannot be bound. Check the options with `tokenProblem` first. */
export async function listenForControl(
  cluster: LiveCluster,
  options: ControlOptions,
): Promise<ControlDoor> {
  const server = createServer((request, response) => {
    answer(cluster, request, options.token)
      .then((reply) => send(response, reply))
      .catch(() => response.destroy());
  });
  const port = await listen(server, options);
  return {
    url: `http://${addressText({ host: reachable(options.host), port })}`,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

function listen(server: Server, { host, port }: ControlOptions): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => resolve((server.address() as AddressInfo).port));
  });
}

function send(response: ServerResponse, { status, type, text }: Reply): void {
  const bytes = Buffer.from(text);
  response.writeHead(status, {
    'content-type': type,
    'content-length': bytes.length,
    'cache-control': 'no-store',
    ...(status === 401 && { 'www-authenticate': 'Bearer' }),
  });
  response.end(bytes);
}

const json = (status: number, body: unknown): Reply => ({
  status,
  type: 'application/json',
  text: `${JSON.stringify(body, null, 2)}\n`,
});

const problem = (status: number, error: string): Reply => json(status, { error });

async function answer(
  cluster: LiveCluster,
  request: IncomingMessage,
  token: string | undefined,
): Promise<Reply> {
  const { pathname } = new URL(request.url ?? '/', 'http://localhost');
  const probe = probes.find(({ path }) => path === pathname);
  const denied = denial(request, token, probe?.isPublic ?? false);
  if (denied !== null) return problem(...denied);
  if (probe !== undefined) {
    const reads = request.method === 'GET' || request.method === 'HEAD';
    return reads ? probe.reply(cluster) : problem(405, 'only GET is allowed');
  }
  if (pathname === '/' || pathname === '/openapi.json') {
    return request.method === 'GET' ? json(200, openApi()) : problem(405, 'only GET is allowed');
  }
  const found = operationAt(request.method ?? '', pathname);
  if (typeof found === 'string') return problem(404, found);
  const body = await readBody(request);
  if (body === null) return problem(413, `the request body exceeds ${mostBodyBytes} bytes`);
  try {
    const given = body === '' ? {} : (parseEditedJson(body) as object);
    return json(200, await perform(found.name, { ...given, ...found.fields }, cluster));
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
  for (const { path } of probes) all.push(`GET ${path}`);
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
