import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../src/base/ids.ts';
import { secondsToMicros } from '../../../src/base/time.ts';
import type { Host } from '../../../src/host/host.ts';
import { ControllerChannel } from '../../../src/kafka/broker/controller-channel.ts';
import { brokerHeartbeatApi } from '../../../src/kafka/protocol/apis/63-broker-heartbeat.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { Request } from '../../../src/kafka/rpc/contract.ts';
import { startServer } from '../../../src/kafka/rpc/server.ts';
import { World } from '../../../src/sim/world.ts';

const answer = (code: number) => ({ throttleTimeMs: 0, errorCode: code, shouldShutDown: false });
const heartbeat = { brokerId: 1, currentMetadataOffset: 0, wantFence: false, wantShutDown: false };

/**
 * Three controllers that do with a request what `behaviour` says; a broker with a channel to them.
 */
async function aWorld(behaviour: (node: NodeId, request: Request) => void) {
  const world = new World({ seed: 'channel' });
  const asked: NodeId[] = [];
  for (const id of [1, 2, 3]) {
    world.addMachine(`m${id}`).start((host) => {
      startServer(
        host,
        {
          listener: 'broker',
          port: 9093,
          apis: new Map([[63, { api: brokerHeartbeatApi, minVersion: 0, maxVersion: 1 }]]),
          maxRequestBytes: 1 << 20,
          maxConnections: 10,
          maxQueuedRequestsPerConnection: 10,
          maxIdleUs: secondsToMicros(600),
          handle: (request) => {
            asked.push(id);
            behaviour(id, request);
          },
        },
        () => {},
      );
      return { stop() {} };
    });
  }
  let host: Host | null = null;
  world.addMachine('b').start((given) => {
    host = given;
    return { stop() {} };
  });
  await world.runUntil(secondsToMicros(1));
  if (host === null) throw new Error('the broker runs');
  let controllerId: NodeId = 1;
  const channel = new ControllerChannel({
    host,
    clientId: 'test',
    endpointOf: (nodeId) => (nodeId > 3 ? undefined : { nodeId, host: `m${nodeId}`, port: 9093 }),
    controllerId: () => controllerId,
    attemptTimeoutUs: secondsToMicros(4),
    connectTimeoutUs: secondsToMicros(1),
  });
  const outcomes: string[] = [];
  const send = (seconds = 10): void => {
    channel.send(
      brokerHeartbeatApi,
      1,
      heartbeat,
      secondsToMicros(seconds),
      (response, failure) => {
        outcomes.push(failure ?? `answered ${response?.errorCode}`);
      },
    );
  };
  const elect = (id: NodeId): void => {
    controllerId = id;
    channel.controllerChanged();
  };
  const run = (seconds: number) => world.runUntil(world.now + secondsToMicros(seconds));
  return { world, asked, outcomes, channel, send, elect, run };
}

const respond = (_: NodeId, request: Request): void => request.respond(answer(0));

describe('requests to the active controller', () => {
  it('go to the one that leads', async () => {
    const { send, run, asked, outcomes, elect } = await aWorld(respond);
    elect(2);
    send();
    await run(1);
    expect([asked, outcomes]).toEqual([[2], ['answered 0']]);
  });

  it('wait while none is known', async () => {
    const { send, run, asked, outcomes, elect } = await aWorld(respond);
    elect(-1);
    send();
    await run(5);
    expect([asked, outcomes]).toEqual([[], []]);
    elect(3);
    await run(1);
    expect([asked, outcomes]).toEqual([[3], ['answered 0']]);
  });

  it('expire at their deadline', async () => {
    const { send, run, outcomes, elect } = await aWorld(respond);
    elect(-1);
    send(2);
    await run(1.9);
    expect(outcomes).toEqual([]);
    await run(0.2);
    expect(outcomes).toEqual(['expired']);
  });

  it('are sent again to one that is not the controller yet, and later each time', async () => {
    let ready = false;
    const { send, run, asked, outcomes } = await aWorld((_, request) =>
      request.respond(answer(ready ? 0 : errorCode.notController)),
    );
    send();
    await run(2);
    expect(asked.length).toBeGreaterThan(4);
    expect(asked.length).toBeLessThan(10);
    ready = true;
    await run(1);
    expect(outcomes).toEqual(['answered 0']);
  });

  it('leave a controller that does not answer as soon as there is another', async () => {
    const { send, run, asked, outcomes, elect } = await aWorld((id, request) => {
      if (id === 2) request.respond(answer(0));
    });
    send();
    await run(1);
    elect(2);
    await run(0.1);
    expect([asked, outcomes]).toEqual([[1, 2], ['answered 0']]);
  });

  it('survive a controller that dies, and are answered by the next', async () => {
    const { world, send, run, asked, outcomes, elect } = await aWorld((id, request) => {
      if (id === 3) request.respond(answer(0));
    });
    send();
    await run(0.5);
    world.machine('m1').crash();
    await run(1);
    expect(outcomes).toEqual([]);
    elect(3);
    await run(1);
    expect([asked.at(-1), outcomes]).toEqual([3, ['answered 0']]);
  });

  it('stay put while no other controller is known, and go again after a timeout', async () => {
    const { send, run, asked, outcomes, elect } = await aWorld(() => {});
    send(6);
    await run(1);
    for (const id of [1, -1, 1]) elect(id);
    await run(2.9);
    expect(asked).toEqual([1]);
    await run(0.2);
    expect(asked).toEqual([1, 1]);
    await run(10);
    expect([asked, outcomes]).toEqual([[1, 1], ['expired']]);
  });

  it('are not sent once they have expired, nor to one that is no voter', async () => {
    const { send, run, asked, outcomes, elect } = await aWorld(respond);
    elect(9);
    send(1);
    await run(2);
    elect(1);
    await run(1);
    expect([asked, outcomes]).toEqual([[], ['expired']]);
  });

  it('pause twice as long after each refusal, up to 640 ms, until they expire', async () => {
    const times: number[] = [];
    const { world, send, run, outcomes } = await aWorld((_, request) => {
      times.push(world.now);
      request.respond(answer(errorCode.notController));
    });
    send(2.3);
    await run(10);
    const pausesMs = times
      .slice(1)
      .map((time, at) => 20 * Math.floor((time - times[at]!) / 20_000));
    expect([pausesMs, outcomes]).toEqual([[20, 40, 80, 160, 320, 640, 640], ['expired']]);
  });

  it('share a connection, and go to a new controller once and without a pause', async () => {
    const sessions = new Set<unknown>();
    const { send, run, asked, outcomes, elect } = await aWorld((id, request) => {
      sessions.add(request.session);
      if (id === 2) request.respond(answer(0));
    });
    elect(-1);
    send();
    for (const id of [1, 1, 2]) {
      elect(id);
      await run(0.015);
    }
    expect(outcomes).toEqual(['answered 0']);
    send();
    await run(10);
    expect([asked, sessions.size]).toEqual([[1, 2, 2], 2]);
  });

  it('that have expired do not hold up the next on their connection', async () => {
    const { send, run, asked, outcomes } = await aWorld((_, request) => {
      if (asked.length > 1) request.respond(answer(0));
    });
    for (const seconds of [1.1, 0.1]) {
      send(1);
      await run(seconds);
    }
    await run(0.5);
    expect([asked, outcomes]).toEqual([
      [1, 1],
      ['expired', 'answered 0'],
    ]);
  });

  it('fail once, in a later event and unsent, on a channel that is closed', async () => {
    const { channel, send, run, asked, outcomes } = await aWorld(respond);
    channel.close();
    send();
    expect(outcomes).toEqual([]);
    channel.close();
    await run(20);
    expect([asked, outcomes]).toEqual([[], ['closed']]);
  });

  it('relay every other error', async () => {
    const { send, run, outcomes } = await aWorld((_, request) =>
      request.respond(answer(errorCode.staleBrokerEpoch)),
    );
    send();
    await run(1);
    expect(outcomes).toEqual([`answered ${errorCode.staleBrokerEpoch}`]);
  });

  it('fail when the channel closes, and ever after', async () => {
    const { channel, send, run, outcomes } = await aWorld(() => {});
    send();
    await run(0.5);
    channel.close();
    send();
    await run(0.1);
    expect(outcomes).toEqual(['closed', 'closed']);
  });
});
