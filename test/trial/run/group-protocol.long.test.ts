/** Whole trials find a member or a coordinator that takes one wrong step of a group protocol. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { CoordinatorLink } from '../../../src/kafka/client/group/coordinator-link.ts';
import { Vigil } from '../../../src/kafka/client/group/member/vigil.ts';
import { Rebalancing } from '../../../src/kafka/client/group/rebalancing.ts';
import { kafkaConsumerRules } from '../../../src/kafka/group/consumer/rules.ts';
import { Shard } from '../../../src/kafka/group/shard.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { leaves, outcome } from './group-trial.ts';

afterEach(() => vi.restoreAllMocks());

const consumer = { protocol: 'consumer' };
const cooperative = { assignors: ['cooperative-sticky'] };
/** m1 is in a listener when m2 returns, and stays there beyond the rebalance timeout. */
const stalls = [leaves, { kind: 'stall-listener', by: 'm1', atMs: 1_400, durationMs: 5_000 }];

/** The member acts on a changed response, and sends a changed request. */
function distort(name: string, change: { request?: object; response?: (r: never) => object }) {
  const { send } = CoordinatorLink.prototype;
  vi.spyOn(CoordinatorLink.prototype, 'send').mockImplementation(
    function (api, body, options, done) {
      if (api.name !== name) return send.call(this, api, body, options, done);
      send.call(this, api, { ...body, ...change.request }, options, (response, failure) =>
        done(response && { ...response, ...change.response?.(response as never) }, failure),
      );
    },
  );
}

it.each([cooperative, { ...cooperative, static: true }, consumer, { ...consumer, static: true }])(
  'passes with a listener that outlasts the rebalance timeout: %o',
  async (group) => {
    const excuses = ['member-removed', 'static-member-overdue'];
    expect((await outcome(group, stalls)).filter((name) => !excuses.includes(name))).toEqual([]);
  },
);

describe('member-follows-coordinator', () => {
  it('finds a member that ignores REBALANCE_IN_PROGRESS', async () => {
    const response = ({ errorCode: code }: { errorCode: number }) =>
      code === errorCode.rebalanceInProgress ? { errorCode: 0 } : {};
    distort('Heartbeat', { response });
    expect(await outcome()).toContain('member-follows-coordinator');
  });

  it('finds a KIP-848 member that ignores a new assignment', async () => {
    const response = ({ memberEpoch }: { memberEpoch: number }) =>
      memberEpoch > 2 ? { assignment: null } : {};
    distort('ConsumerGroupHeartbeat', { response });
    expect(await outcome(consumer)).toContain('member-follows-coordinator');
  });

  it('finds an application that is not told when its member is fenced', async () => {
    vi.spyOn(Rebalancing.prototype, 'lose').mockImplementation(() => {});
    expect(await outcome(consumer, stalls)).toContain('member-follows-coordinator');
  });
});

describe('member-reports-its-state', () => {
  it('finds a join with another rebalance timeout', async () => {
    distort('JoinGroup', { request: { rebalanceTimeoutMs: 2_000 } });
    expect(await outcome()).toEqual(['member-reports-its-state']);
  });

  it('finds a revocation that is acknowledged before the listener has returned', async () => {
    const { revoke } = Rebalancing.prototype;
    vi.spyOn(Rebalancing.prototype, 'revoke').mockImplementation(function (partitions, done) {
      revoke.call(this, partitions, () => {});
      done();
    });
    expect(await outcome({ ...consumer, listenerMs: 200 })).toContain('member-reports-its-state');
  });
});

describe('member-tracks-session', () => {
  it('finds late heartbeats', async () => {
    distort('ConsumerGroupHeartbeat', { response: () => ({ heartbeatIntervalMs: 900 }) });
    expect(await outcome(consumer)).toEqual(['member-tracks-session']);
  });

  it('finds a member that drops its partitions despite successful heartbeats', async () => {
    vi.spyOn(Vigil.prototype, 'heard').mockImplementation(() => {});
    expect(await outcome()).toContain('member-tracks-session');
  });
});

it('stored-as-agreed: a generation is stored with another session timeout', async () => {
  const { write } = Shard.prototype;
  vi.spyOn(Shard.prototype, 'write').mockImplementation(function (records, ...others) {
    const changed = records.map((record) => {
      if (record.kind !== 'group' || record.value === null) return record;
      const members = record.value.members.map((one) => ({ ...one, sessionTimeoutMs: 3_000 }));
      return { ...record, value: { ...record.value, members } };
    });
    write.call(this, changed, ...others);
  });
  expect(await outcome()).toEqual(['stored-as-agreed']);
});

it('heartbeat-reconciles: the coordinator withholds a partition that no member holds', async () => {
  vi.spyOn(kafkaConsumerRules, 'isFree').mockReturnValue(false);
  expect(await outcome(consumer)).toContain('heartbeat-reconciles');
});
