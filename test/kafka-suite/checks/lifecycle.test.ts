import { describe, expect, it } from 'vitest';
import { Stage } from './stage.ts';

describe('broker-follows-lifecycle', () => {
  const wrong = ['broker-follows-lifecycle'];

  class Broker extends Stage {
    constructor() {
      super();
      this.checks.started(1, null);
    }

    beats(fields: object, answer: object = {}): this {
      const request = { brokerId: 1, currentMetadataOffset: -1, wantFence: true, ...fields };
      this.sends('BrokerHeartbeat', request);
      return this.responds('BrokerHeartbeat', request, { errorCode: 7, ...answer });
    }

    stops(): this {
      this.checks.stopping(1, this.atUs);
      return this;
    }
  }

  it('allows a request to be unfenced only after the broker has caught up', () => {
    const asks = (isCaughtUp: boolean) =>
      new Broker().beats({}, { isCaughtUp }).beats({ wantFence: false }).found;
    expect([asks(true), asks(false)]).toEqual([[], wrong]);
  });

  it('requires the second heartbeat after SIGTERM to announce the shutdown', () => {
    const announces = (wantShutDown: boolean) =>
      new Broker().stops().beats({}).beats({ wantShutDown }).found;
    expect([announces(true), announces(false)]).toEqual([[], wrong]);
  });

  it.each([
    ['exited', true, 100, []],
    ['exited', false, 100, wrong],
    ['exited', false, 9_000, []],
    ['killed-stopping', false, 100, []],
  ] as const)(
    'checks a process that %s with permission %s after %i ms',
    (end, shouldShutDown, ms, found) => {
      const broker = new Broker()
        .stops()
        .beats({ wantShutDown: true }, { shouldShutDown })
        .wait(ms);
      broker.checks.started(1, end, broker.atUs);
      expect(broker.found).toEqual(found);
    },
  );

  it('counts an exit that may have followed the timeout as skipped', () => {
    const skips = (ms: number) => {
      const { checks, atUs } = new Broker().stops().beats({ wantShutDown: true }).wait(ms);
      return checks.skipsIn(() => checks.started(1, 'exited', atUs));
    };
    expect([skips(9_000), skips(100)]).toEqual([['shutdown-may-have-timed-out'], []]);
  });
});

it('deleted-when-acknowledged: the low watermark reaches the requested offset', () => {
  const responds = (lowWatermark: number, errorCode = 0) => {
    const request = {
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 5 }] }],
    };
    const partitions = [{ partitionIndex: 0, lowWatermark, errorCode }];
    return new Stage().responds('DeleteRecords', request, {
      topics: [{ name: 'orders', partitions }],
    }).found;
  };
  expect([responds(5), responds(4, 7), responds(4)]).toEqual([
    [],
    [],
    ['deleted-when-acknowledged'],
  ]);
});

it('deleted-when-acknowledged: counts what it cannot decide', () => {
  const rules = (...offsets: number[]) => {
    const stage = new Stage();
    const topics = (fields: (offset: number) => object) => [
      {
        name: 'orders',
        partitions: offsets.map((one, partitionIndex) => ({ partitionIndex, ...fields(one) })),
      },
    ];
    const request = { topics: topics((offset) => ({ offset })) };
    const response = { topics: topics(() => ({ lowWatermark: 4, errorCode: 0 })) };
    const skips = stage.checks.skipsIn(() => stage.responds('DeleteRecords', request, response));
    return [...new Set([...skips, ...stage.checks.rules, ...stage.found])];
  };
  expect(rules(-1)).toEqual(['deletion-without-offset']);
  expect(rules(4, 5)).toEqual(['awaited-other-partition']);
  expect(rules(4, 4)).toEqual(['awaited-other-partition']);
  expect(rules(4)).toEqual([]);
  expect(rules(5)).toEqual(['deleted-when-acknowledged']);
});
