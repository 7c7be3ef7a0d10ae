import { describe, expect, it } from 'vitest';
import { brokerHeartbeat } from '../../../src/kafka/controller/brokers/heartbeat.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { type BrokerLook, cluster, dirs, type PartitionLook } from './fixtures.ts';

interface Beat {
  readonly broker?: Partial<BrokerLook>;
  readonly epoch?: number;
  readonly offset?: number;
  readonly wantFence?: boolean;
  readonly wantShutDown?: boolean;
  readonly shutdownOffset?: number;
  readonly lowestActiveOffset?: number;
  readonly partition?: PartitionLook;
  readonly offlineLogDirs?: string[];
}

function beat(look: Beat) {
  const context = cluster({
    brokers: [{ id: 1, ...look.broker }, { id: 2 }, { id: 3 }],
    partitions: [look.partition ?? {}],
  });
  const { records, response, next } = brokerHeartbeat(
    {
      image: context.image,
      settings: context.settings,
      rules: context.rules,
      controlledShutdownOffset: look.shutdownOffset ?? -1,
      lowestActiveOffset: look.lowestActiveOffset ?? 0,
    },
    {
      brokerId: 1,
      brokerEpoch: look.epoch ?? 101,
      currentMetadataOffset: look.offset ?? 50,
      wantFence: look.wantFence ?? false,
      wantShutDown: look.wantShutDown ?? false,
      offlineLogDirs: look.offlineLogDirs ?? [],
      cordonedLogDirs: null,
    },
  );
  context.apply(records);
  return { next, response, records, context, broker: context.image.brokers.get(1) };
}

describe('a heartbeat', () => {
  it('of another epoch is stale and touches nothing', () => {
    expect(beat({ epoch: 100 })).toMatchObject({
      response: {
        errorCode: errorCode.staleBrokerEpoch,
        isCaughtUp: false,
        isFenced: true,
        shouldShutDown: false,
      },
      next: null,
      records: [],
    });
  });

  it('of an unfenced broker changes nothing', () => {
    expect(beat({})).toMatchObject({
      next: 'unfenced',
      records: [],
      response: { isFenced: false, isCaughtUp: true, shouldShutDown: false },
    });
  });

  it('fences a broker that asks for it', () => {
    const { context, broker, response } = beat({ wantFence: true });
    expect(response.isFenced).toBe(true);
    expect(broker?.fenced).toBe(true);
    expect(context.partition()).toMatchObject({ isr: [2, 3], leader: 2 });
  });
});

describe('a fenced broker', () => {
  const fenced = { fenced: true };
  const offline: PartitionLook = { isr: [], elr: [1], leader: -1, lastKnownElr: [1] };

  it('is unfenced once it has applied its own registration, and gets the partitions that wait for it', () => {
    // Broker 1's registration is the first record of the fixture's log.
    const { broker, context, response } = beat({ broker: fenced, offset: 0, partition: offline });
    expect(response).toMatchObject({ isFenced: false, isCaughtUp: true });
    expect(broker?.fenced).toBe(false);
    expect(context.partition()).toMatchObject({ leader: 1, isr: [1], elr: [] });
  });

  it('stays fenced while it lags behind, or wants to', () => {
    expect(beat({ broker: fenced, offset: -1 })).toMatchObject({
      next: 'fenced',
      records: [],
      response: { isFenced: true, isCaughtUp: false },
    });
    expect(beat({ broker: fenced, wantFence: true })).toMatchObject({
      next: 'fenced',
      records: [],
      response: { isFenced: true, isCaughtUp: true },
    });
  });

  it('may shut down at once', () => {
    expect(beat({ broker: fenced, wantShutDown: true })).toMatchObject({
      next: 'shut-down',
      records: [],
      response: { isFenced: true, shouldShutDown: true },
    });
  });

  it('that was the last known leader is elected as it comes back, and recovers', () => {
    const partition = { ...offline, elr: [] };
    expect(beat({ broker: fenced, partition }).context.partition()).toMatchObject({
      leader: 1,
      recovering: true,
    });
  });
});

describe('controlled shutdown', () => {
  it('moves leaderships away before the broker may go', () => {
    const { broker, context, next, response } = beat({ wantShutDown: true });
    expect(next).toBe('controlled-shutdown');
    expect(response).toMatchObject({ shouldShutDown: false, isFenced: false });
    expect(broker).toMatchObject({ inControlledShutdown: true, fenced: false });
    expect(context.partition()).toMatchObject({ leader: 2, isr: [2, 3] });
  });

  it('is over at once for a broker that leads nothing', () => {
    const { broker, context, response } = beat({ wantShutDown: true, partition: { leader: 2 } });
    expect(response).toMatchObject({ shouldShutDown: true, isFenced: true });
    expect(broker?.fenced).toBe(true);
    expect(context.partition().isr).toEqual([2, 3]);
  });

  const leaving: Beat = {
    broker: { inControlledShutdown: true },
    wantShutDown: true,
    shutdownOffset: 40,
    partition: { leader: 2, isr: [2, 3] },
  };

  it('waits until all active brokers have applied what moved the leaderships', () => {
    expect(beat({ ...leaving, lowestActiveOffset: 39 })).toMatchObject({
      next: 'controlled-shutdown',
      records: [],
      response: { shouldShutDown: false },
    });
    const done = beat({ ...leaving, lowestActiveOffset: 40 });
    expect(done).toMatchObject({ next: 'shut-down', response: { shouldShutDown: true } });
    expect(done.broker?.fenced).toBe(true);
  });

  it('is over at once for a leader that wants to be fenced too', () => {
    expect(beat({ wantShutDown: true, wantFence: true }).next).toBe('shut-down');
    expect(beat({ wantFence: true }).response.shouldShutDown).toBe(false);
  });

  it('is not written down again by the next controller', () => {
    const { records } = beat({ ...leaving, shutdownOffset: -1, partition: {} });
    expect(records.map(({ type }) => type)).toEqual(['partition-change']);
  });

  it('waits while the broker leads', () => {
    const partition = { leader: 1, isr: [1] };
    expect(beat({ ...leaving, partition, lowestActiveOffset: 99 }).response.shouldShutDown).toBe(
      false,
    );
  });
});

describe('a heartbeat that tells of failed directories', () => {
  const [a, b, foreign] = dirs;
  const look = { broker: { logDirs: [a, b] }, partition: { directories: [a, a, a] } };

  it.each([
    ['moves what lay there', [a], [b], [2, 3]],
    ['leaves what lies elsewhere', [b, foreign], [a], [1, 2, 3]],
  ])('%s, and the broker’s life to the next', (_, offlineLogDirs, logDirs, isr) => {
    const { broker, context, next } = beat({ ...look, offlineLogDirs, wantFence: true });
    expect(next).toBe('unfenced');
    expect(broker).toMatchObject({ logDirs, fenced: false, inControlledShutdown: false });
    expect(context.partition()).toMatchObject({ isr, leader: isr[0] });
  });

  it('is as any other where they are all of the broker’s, or none', () => {
    for (const offlineLogDirs of [[a, b], [foreign]]) {
      const { broker } = beat({ ...look, offlineLogDirs, wantFence: true });
      expect(broker).toMatchObject({ logDirs: [a, b], fenced: true });
    }
  });

  it('keeps the broker from leading what lay there when it is unfenced', () => {
    const partition = { ...look.partition, isr: [], elr: [1], leader: -1 };
    const leader = (id: string) =>
      beat({ broker: { fenced: true, logDirs: [id] }, partition }).context.partition().leader;
    expect([leader(a), leader(b)]).toEqual([1, -1]);
  });
});
