import { expect, it } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { hasSupervisor, phases } from './kit.ts';

const program = `
import os, socket, sys, threading
def forward(request):
    with socket.create_connection(('ledger', 80)) as ledger:
        ledger.sendall(request)
        ledger.recv(999)
server = socket.create_server(('', int(os.environ['PORT'])))
while True:
    client, request = server.accept()[0], b''
    while b'}' not in request: request += client.recv(999) or b'}'
    client.sendall(b'HTTP/1.0 202 Accepted\\r\\ncontent-length: 0\\r\\n\\r\\n')
    client.close()
    threading.Timer(int(sys.argv[1]) if b'o1' in request else 0, forward, [request]).start()`;

it.runIf(hasSupervisor()).each([
  ['150', 'pass'],
  ['3600', 'fail'],
])('checks a real process that forwards an order after %s s: %s', async (seconds, verdict) => {
  const [from, to] = [{ http: 'http://api:3000/orders' }, { http: 'http://ledger/orders' }];
  const { result } = await trial({
    name: 'api',
    description: 'It forwards one order late.',
    cluster: false,
    acceptGaps: ['load-exhausted:load.0'],
    phases,
    machines: {
      api: { command: ['python3', '-S', '-c', program, seconds] },
    },
    load: [{ ...from, perSecond: 9, count: 3, request: (n) => ({ body: { id: `o${n}` } }) }],
    expect: [flow({ from, to, id: (one) => JSON.parse(one.value).id })],
  });
  expect(result.verdict, result.reason).toBe(verdict);
});
