import { describe, expect, it } from 'vitest';
import type {
  ControllerChannel,
  OnControllerResponse,
} from '../../../src/kafka/broker/controller-channel.ts';
import { BrokerLifecycle } from '../../../src/kafka/broker/lifecycle/lifecycle.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { Api } from '../../../src/kafka/protocol/schema.ts';
import { configOf } from './ask.ts';
import { FakeHost } from './fake-host.ts';

interface Sent {
  readonly name: string;
  readonly body: Record<string, unknown>;
  readonly atMs: number;
  readonly answer: (body: object) => void;
  readonly expire: () => void;
}

const registered = { throttleTimeMs: 0, errorCode: 0, brokerEpoch: 70 };
const beat = (changes: object = {}) => ({
  throttleTimeMs: 0,
  errorCode: 0,
  isCaughtUp: true,
  isFenced: false,
  shouldShutDown: false,
  ...changes,
});

function aBroker(previousBrokerEpoch = -1) {
  const fake = new FakeHost();
  const sent: Sent[] = [];
  const events: string[] = [];
  const channel = {
    send: (
      api: Api,
      _version: number,
      body: Record<string, unknown>,
      _us: number,
      done: OnControllerResponse<Api>,
    ) => {
      sent.push({
        name: api.name,
        body,
        atMs: fake.nowUs / 1000,
        answer: (answer) => done(answer, null),
        expire: () => done(null, 'expired'),
      });
    },
  } as unknown as ControllerChannel;
  const directories = { working: ['dddddddddddddddddddddA'], failed: [] as string[] };
  const lifecycle = new BrokerLifecycle({
    host: fake.host,
    config: configOf(1),
    channel,
    directories: () => directories,
    previousBrokerEpoch: () => previousBrokerEpoch,
    currentMetadataOffset: () => 88,
    onCaughtUp: () => events.push('caught up'),
    onRegistrationTimeout: () => events.push('registration timeout'),
    onDirectoryTimeout: () => events.push('directory timeout'),
  });
  lifecycle.start();
  const last = (): Sent => {
    const request = sent.at(-1);
    if (request === undefined) throw new Error('nothing was sent');
    return request;
  };
  return { fake, sent, events, lifecycle, last, directories };
}

type Broker = ReturnType<typeof aBroker>;

/** Registers, catches up, is unfenced. */
function aRunningBroker(): Broker {
  const broker = aBroker();
  broker.last().answer(registered);
  broker.fake.advance(0);
  broker.last().answer(beat({ isFenced: true }));
  broker.lifecycle.readyToUnfence();
  broker.fake.advance(0);
  broker.last().answer(beat());
  return broker;
}

describe("a broker's life", () => {
  it('registers with what it is and the epoch of its clean shutdown', () => {
    const { last } = aBroker(44);
    expect(last()).toMatchObject({
      name: 'BrokerRegistration',
      body: {
        brokerId: 1,
        previousBrokerEpoch: 44,
        logDirs: ['dddddddddddddddddddddA'],
        listeners: [{ name: 'PLAINTEXT', host: 'm1', port: 9092, securityProtocol: 0 }],
      },
    });
  });

  it('asks to stay fenced until its node is ready, then to be unfenced at once', () => {
    const { last, fake, events, lifecycle } = aBroker();
    last().answer(registered);
    fake.advance(0);
    expect(last().body).toEqual({
      brokerId: 1,
      brokerEpoch: 70,
      offlineLogDirs: [],
      currentMetadataOffset: 88,
      wantFence: true,
      wantShutDown: false,
    });
    last().answer(beat({ isCaughtUp: false, isFenced: true }));
    expect(events).toEqual([]);
    fake.advance(10);
    last().answer(beat({ isFenced: true }));
    expect(events).toEqual(['caught up']);
    const before = fake.nowUs;
    lifecycle.readyToUnfence();
    fake.advance(0);
    expect(last().body).toMatchObject({ wantFence: false });
    expect(fake.nowUs).toBe(before);
    last().answer(beat());
    expect(lifecycle.state).toBe('running');
  });

  it('sends heartbeats at their interval', () => {
    const { sent, fake, last } = aRunningBroker();
    const count = sent.length;
    for (let i = 0; i < 3; i++) {
      fake.advance(2000);
      last().answer(beat());
    }
    expect(sent.length).toBe(count + 3);
  });

  it('has one request in flight, and follows it at once with one that could not wait', () => {
    const { sent, fake, last, lifecycle } = aRunningBroker();
    fake.advance(2000);
    const count = sent.length;
    lifecycle.drain(() => {});
    fake.advance(100);
    expect(sent.length).toBe(count);
    last().answer(beat());
    fake.advance(0);
    expect(sent.length).toBe(count + 1);
    expect(last().body).toMatchObject({ wantShutDown: true });
  });

  it('tries again after errors, later each time, but never later than a heartbeat', () => {
    const { sent, fake, last } = aBroker();
    for (const gapMs of [100, 200, 400, 800, 1600, 2000, 2000]) {
      last().expire();
      fake.advance(gapMs);
    }
    last().answer(registered);
    fake.advance(0);
    last().expire();
    fake.advance(100);
    last().answer(beat());
    fake.advance(10);
    last().expire();
    fake.advance(100);
    const times = [0, 100, 300, 700, 1500, 3100, 5100, 7100, 7100, 7200, 7210, 7310];
    expect(sent.map(({ atMs }) => atMs)).toEqual(times);
  });

  it('says once in a row that its former process is in the way, and all else each time', () => {
    const { fake, last } = aBroker();
    const { duplicateBrokerRegistration: duplicate, requestTimedOut } = errorCode;
    for (const code of [duplicate, duplicate, requestTimedOut, requestTimedOut, duplicate]) {
      last().answer({ ...registered, errorCode: code });
      fake.advance(2000);
    }
    const waits = expect.stringMatching(/DUPLICATE_BROKER_REGISTRATION: the session of its former/);
    const late = 'warn: broker 1: registration failed: REQUEST_TIMED_OUT';
    expect(fake.logged).toEqual([waits, late, late, waits]);
  });

  it.each([
    [errorCode.brokerIdNotRegistered, 'BrokerRegistration'],
    [errorCode.unknownServerError, 'BrokerHeartbeat'],
  ])('follows a heartbeat that failed with %i by a %s', (code, name) => {
    const { fake, last } = aRunningBroker();
    fake.advance(2000);
    last().answer(beat({ errorCode: code }));
    fake.advance(100);
    expect(last()).toMatchObject({ name, atMs: 2100 });
  });

  it('does not run while the controller keeps it fenced', () => {
    const { fake, last, lifecycle, events } = aBroker();
    for (const answer of [registered, beat({ isFenced: true }), beat({ isFenced: true })]) {
      last().answer(answer);
      fake.advance(10);
    }
    expect([lifecycle.state, events]).toEqual(['recovery', ['caught up']]);
  });

  it('tells of a failed directory at once, and gives up only if one stays unheard of', () => {
    const { fake, last, lifecycle, events, directories } = aRunningBroker();
    const fail = (id: string): void => {
      directories.failed = [...directories.failed, id];
      lifecycle.directoryFailed();
      fake.advance(0);
    };
    fail('a');
    expect(last()).toMatchObject({ atMs: 0, body: { offlineLogDirs: ['a'] } });
    last().answer(beat());
    fake.advance(60_000);
    last().answer(beat());
    fail('b');
    fake.advance(10_000);
    fail('c');
    last().answer(beat());
    fake.advance(19_999);
    expect(events).toEqual(['caught up']);
    fake.advance(1);
    expect(events).toEqual(['caught up', 'directory timeout']);
  });

  it('once stopped, heeds no answer and no deadline, and sends nothing', () => {
    const { fake, sent, last, lifecycle, events } = aBroker();
    lifecycle.directoryFailed();
    lifecycle.stop();
    last().answer(registered);
    lifecycle.readyToUnfence();
    fake.advance(100_000);
    expect([lifecycle.brokerEpoch, sent.length, events]).toEqual([-1, 1, []]);
  });

  it('once stopped, says nothing of a heartbeat that was under way', () => {
    const { fake, last, lifecycle } = aRunningBroker();
    fake.advance(2000);
    lifecycle.stop();
    last().expire();
    expect(fake.logged).toEqual(['info: broker 1 registered with epoch 70']);
  });

  it('keeps its pause after a failure, whatever could not wait', () => {
    const { sent, fake, last, lifecycle } = aBroker();
    lifecycle.readyToUnfence();
    fake.advance(0);
    last().expire();
    lifecycle.directoryFailed();
    fake.advance(100);
    expect(sent.map(({ atMs }) => atMs)).toEqual([0, 100]);
  });

  it('counts the session of its draining from when that began, and none before', () => {
    const { fake, last, lifecycle } = aRunningBroker();
    fake.advance(20_000);
    last().expire();
    expect(lifecycle.state).toBe('running');
    lifecycle.drain(() => {});
    fake.advance(8999);
    last().expire();
    expect(lifecycle.state).toBe('draining');
    fake.advance(200);
    last().expire();
    expect(fake.logged.at(-1)).toBe(
      'warn: broker 1 goes, as no controller has answered for a session',
    );
  });

  it('drains in vain once no controller has answered for a session', () => {
    const { fake, sent, last, lifecycle, events } = aRunningBroker();
    lifecycle.drain(() => events.push('drained'));
    for (const gapMs of [0, 50]) {
      fake.advance(gapMs);
      last().answer(beat());
    }
    fake.advance(8900);
    expect(sent.slice(-3).map(({ atMs }) => atMs)).toEqual([0, 50, 2050]);
    last().expire();
    expect(lifecycle.state).toBe('draining');
    fake.advance(100);
    last().expire();
    expect([lifecycle.state, events]).toEqual(['stopped', ['caught up', 'drained']]);
  });

  it('gives up when nobody registers it in time', () => {
    const { events, fake } = aBroker();
    fake.advance(59_999);
    expect(events).toEqual([]);
    fake.advance(1);
    expect(events).toEqual(['registration timeout']);
  });

  it('registers anew when another registration has taken the place of its own', () => {
    const { fake, last, lifecycle } = aRunningBroker();
    fake.advance(2000);
    last().answer(beat({ errorCode: errorCode.staleBrokerEpoch }));
    expect(lifecycle.brokerEpoch).toBe(70);
    fake.advance(2000);
    expect(last()).toMatchObject({ name: 'BrokerRegistration', body: { previousBrokerEpoch: -1 } });
    last().answer({ ...registered, brokerEpoch: 99 });
    fake.advance(0);
    expect(last()).toMatchObject({
      name: 'BrokerHeartbeat',
      body: { brokerEpoch: 99, wantFence: false },
    });
  });

  it('drains: asks to shut down until the controller lets go, then says nothing more', () => {
    const { sent, fake, last, lifecycle } = aRunningBroker();
    let drained = false;
    lifecycle.drain(() => {
      drained = true;
    });
    fake.advance(0);
    expect(last().body).toMatchObject({ wantShutDown: true });
    last().answer(beat());
    fake.advance(50);
    expect(last().body).toMatchObject({ wantShutDown: true });
    expect(drained).toBe(false);
    last().answer(beat({ shouldShutDown: true }));
    expect(drained).toBe(true);
    const count = sent.length;
    fake.advance(60_000);
    expect(sent.length).toBe(count);
  });

  it('has nothing to drain before it was unfenced', () => {
    const { lifecycle } = aBroker();
    let drained = false;
    lifecycle.drain(() => {
      drained = true;
    });
    expect(drained).toBe(true);
  });
});
