/**
 * Serves the page of `ordeal play` on loopback, and takes its moves. The page is the clock: the
 * cluster goes on as often and as far as it asks. Other web pages are kept out by the Host and
 * Origin headers, by a key in the page, and by a ban on frames.
 */
import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import * as z from 'zod';
import { hasLoopbackHost } from '../live/control/local-request.ts';
import { problemOf } from '../sweep/files/problem.ts';
import { faultSchema } from '../trial/faults/registry.ts';

const moveSchema = z.union([
  z.strictObject({
    onMs: z.int().min(0).max(60_000),
    inject: faultSchema.nullable(),
  }),
  z.strictObject({ decide: z.literal(true) }),
]);

export type PageMove = z.output<typeof moveSchema>;

export interface Played {
  page(key: string): string;
  /** Gives what the page is answered, as JSON. */
  move(move: PageMove): Promise<object>;
}

const mostBytes = 100_000;

const safety = {
  'cache-control': 'no-store',
  'content-security-policy': "frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

function refusalOf(request: IncomingMessage): string | null {
  if (!hasLoopbackHost(request)) return 'the Host header must be 127.0.0.1 or localhost';
  const { host, origin } = request.headers;
  if (origin === undefined || origin === `http://${host}`) return null;
  return 'requests from other web pages are not allowed';
}

/** Resolves when it listens. */
export function servePlay(played: Played, port: number): Promise<Server> {
  const key = randomUUID();
  const server = createServer((request, response) => {
    const answer = (status: number, type: string, text: string): void => {
      response.writeHead(status, { 'content-type': `${type}; charset=utf-8`, ...safety }).end(text);
    };
    const refusal = refusalOf(request);
    if (refusal !== null) {
      answer(403, 'text/plain', refusal);
      return;
    }
    if (request.method === 'GET' && request.url === '/') {
      answer(200, 'text/html', played.page(key));
      return;
    }
    if (request.method !== 'POST' || request.headers['x-ordeal'] !== key) {
      answer(
        request.method === 'POST' ? 403 : 404,
        'text/plain',
        request.method === 'POST' ? 'forbidden' : 'not found',
      );
      return;
    }
    bodyOf(request)
      .then((text) => played.move(moveSchema.parse(JSON.parse(text))))
      .then(
        (news) => answer(200, 'application/json', JSON.stringify(news)),
        (error) => answer(400, 'text/plain', problemOf(error)),
      );
  });
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) {
    text += chunk;
    if (text.length > mostBytes) throw new Error(`the request body exceeds ${mostBytes} bytes`);
  }
  return text;
}
