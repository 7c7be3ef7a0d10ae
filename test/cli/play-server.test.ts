import { request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, it, vi } from 'vitest';
import { servePlay } from '../../src/cli/play-server.ts';

const move = vi.fn(async () => ({}));
const server = await servePlay({ page: (key) => key, move }, 0);
const { port } = server.address() as AddressInfo;
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

function send(method: string, headers: Record<string, string>) {
  return new Promise<{ status: number; text: string; policy: unknown }>((resolve, reject) => {
    const sent = request({ host: '127.0.0.1', port, method, headers }, async (response) => {
      const text = (await response.toArray()).join('');
      const policy = response.headers['content-security-policy'];
      resolve({ status: response.statusCode!, text, policy });
    });
    sent.once('error', reject).end(method === 'POST' ? '{"decide":true}' : undefined);
  });
}

const page = await send('GET', {});

it('serves its own page and programs, and cannot be framed', async () => {
  expect(page).toMatchObject({ status: 200, policy: "frame-ancestors 'none'" });
  const host = `localhost:${port}`;
  for (const headers of [{}, { host, origin: `http://${host}` }]) {
    expect((await send('POST', { ...headers, 'x-ordeal': page.text })).status).toBe(200);
  }
});

it.each<Record<string, string>>([
  { host: `rebound.example:${port}` },
  { host: `localhost.rebound.example:${port}` },
  { origin: 'https://other.example' },
  { origin: `http://127.0.0.1:${port + 1}` },
  { origin: 'null' },
])('rejects %o, even with the key', async (headers) => {
  move.mockClear();
  expect((await send('GET', headers)).status).toBe(403);
  expect((await send('POST', { ...headers, 'x-ordeal': page.text })).status).toBe(403);
  expect(move).not.toHaveBeenCalled();
});
