import { once } from 'node:events';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { realHost } from '../../src/real/host.ts';
import { borrowBytes, returnBytes } from '../../src/real/send-buffers.ts';

it('lends a returned buffer once, and never one that it does not own', () => {
  const [own, foreign] = [borrowBytes(10_000), new Uint8Array(16_384)];
  for (const bytes of [own, own, foreign]) returnBytes(bytes);
  expect(borrowBytes(9_000).buffer === own.buffer).toBe(true);
  expect([own.buffer, foreign.buffer].includes(borrowBytes(9_000).buffer)).toBe(false);
});

it('reuses a buffer only after a slow peer is sure to get its bytes', async () => {
  const [size, count] = [1 << 20, 40];
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const host = realHost({ machine: 'sender', directory: tmpdir() });
  onTestFinished(() => {
    host.exit(0, 'done');
    server.close();
  });
  const address = { host: '127.0.0.1', port: server.address().port };
  const connection = host.network.connect(address, { onData() {}, onClose() {} });
  const [peer] = await once(server, 'connection');
  const used = new Set();
  for (let n = 0; n < count; n++) {
    const bytes = borrowBytes(size).fill(n);
    used.add(bytes.buffer);
    connection.writePieces([bytes]);
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  connection.close();
  const received = Buffer.concat(await peer.toArray());
  const sent = Buffer.concat(Array.from({ length: count }, (_, n) => Buffer.alloc(size, n)));
  expect(received.equals(sent)).toBe(true);
  expect(used.has(borrowBytes(size).buffer)).toBe(true);
});
