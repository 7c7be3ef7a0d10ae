import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { trial } from '../../../src/index.ts';
import { hasSupervisor } from '../kit.ts';

const server = `
import socketserver, time
class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        while request := self.request.recv(999):
            time.sleep(2.5 * (b"slow" in request))
            self.request.send(b"HTTP/1.1 204 OK\\r\\n\\r\\n")
socketserver.ThreadingTCPServer(("", 8000), Handler).serve_forever()`;

async function digestWith(keepAliveTicks) {
  let calls = 0;
  const ready = async ({ host, port }) => {
    const get = async (path) => {
      const socket = connect(port, host);
      socket.write(`GET /${path} HTTP/1.1\r\n\r\n`);
      await once(
        socket.on('end', () => socket.destroy(new Error('closed'))).on('error', () => {}),
        'data',
      );
      return socket;
    };
    const idle = await get('fast');
    // It counts ticks, as the turns do, so that it expires while the second request waits.
    let ticks = 0;
    const expiry = setInterval(() => ++ticks === keepAliveTicks && idle.destroy(), 1);
    await get('slow');
    clearInterval(expiry);
    calls++;
  };
  const { result } = await trial({
    name: 'idle-connection',
    description: 'A ready function has an idle connection.',
    machines: {
      db: { command: ['/usr/bin/python3', '-c', server], server: { port: 8000, ready } },
    },
    phases: { warmUpMs: 4_000, chaosMs: 0, calmMs: 0 },
    faults: { script: [] },
  });
  expect(calls).toBe(1);
  return result.digest;
}

it.runIf(hasSupervisor())(
  'gives the same trial if an idle HTTP connection of ready expires',
  async () => {
    expect(await digestWith(100)).toBe(await digestWith(Infinity));
  },
);
