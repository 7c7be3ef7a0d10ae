import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { flow, trial } from '../../../src/index.ts';
import { timeLimit } from '../../../src/services/machines/real/time-limit.ts';
import { hasSupervisor, phases } from '../kit.ts';

const http = 'http://api:3000/';

async function resultOf(onConnection, roundTrips) {
  async function read({ store }) {
    const socket = connect(store.port, store.host).on('error', () => {});
    for (let n = 0; n < roundTrips; n++) {
      socket.write('?');
      await once(socket, 'data');
    }
    socket.destroy();
    return ['order'];
  }
  const serving = (server) => ['node', '-e', `${server}.listen(process.env.PORT)`];
  const { result } = await trial({
    name: 'long-read',
    description: 'A flow reads its outputs one by one.',
    cluster: false,
    sharedFiles: false,
    machines: {
      store: { command: serving(`net.createServer(${onConnection})`), server: { port: 7000 } },
      api: {
        command: serving('http.createServer((_, response) => response.end())'),
        catchUpWithinMs: 1_000,
      },
    },
    load: [{ http, count: 1, request: () => ({ body: 'order' }) }],
    expect: [flow({ from: { http }, to: { read }, id: ({ value }) => value })],
    // `read` returns a constant.
    acceptGaps: ['old-records'],
    faults: {},
    phases,
  });
  return result;
}

describe.runIf(hasSupervisor())("a flow's read function", () => {
  it('can make 3,500 round trips', async () => {
    const { verdict, reason } = await resultOf('(socket) => socket.pipe(socket)', 3_500);
    expect(verdict, reason).toBe('pass');
  });

  it('makes the trial inconclusive if its server is silent for 30 s', async () => {
    expect((await resultOf('() => {}', 1)).reason).toContain('did not return within 30 s');
  });
});

it('times out a function that never stops making round trips', () => {
  const [world, commands] = [{ now: 0 }, { outsideOverheadUs: 0 }];
  const hasTime = timeLimit({ world, commands }, 30e6);
  while (hasTime() && world.now < 1e9) commands.outsideOverheadUs = world.now += 10_000;
  expect(world.now).toBe(330e6);
});
