/** Whole trials without faults find a coordinator or a member that breaks no safety property. */

import { afterEach, expect, it, vi } from 'vitest';
import { FetchHandler } from '../../../src/kafka/client/consume/fetch-handler.ts';
import { CoordinatorLink } from '../../../src/kafka/client/group/coordinator-link.ts';
import { Vigil } from '../../../src/kafka/client/group/member/vigil.ts';
import { StartingPoints } from '../../../src/kafka/client/group/starting-points.ts';
import { ClassicGroup } from '../../../src/kafka/group/classic/group.ts';
import { ConsumerCore } from '../../../src/kafka/group/consumer/core.ts';
import { leaves, outcome } from './group-trial.ts';

afterEach(() => vi.restoreAllMocks());

it.each(['classic', 'consumer'])(
  'passes with a member that never returns: %s',
  async (protocol) => {
    const disappears = { kind: 'disappear', by: 'm2', atMs: 3_000 };
    const hard = { protocol, listenerMs: 400, overlapCommits: true, commitEveryMs: 0 };
    expect(await outcome(hard, [leaves, disappears])).toEqual([]);
  },
);

it('keeps the session of a KIP-848 member whose listener outlasts it while it closes', async () => {
  expect(
    await outcome({ protocol: 'consumer', listenerMs: 2_500, maxPollIntervalMs: 9_000 }, []),
  ).toEqual([]);
});

it('finds a member that reads no new partition after its first revocation', async () => {
  const { find, remove } = StartingPoints.prototype;
  const revoked = new WeakSet();
  vi.spyOn(StartingPoints.prototype, 'remove').mockImplementation(function (partitions) {
    revoked.add(this);
    remove.call(this, partitions);
  });
  vi.spyOn(StartingPoints.prototype, 'find').mockImplementation(function (partitions) {
    if (!revoked.has(this)) find.call(this, partitions);
  });
  expect(await outcome()).toEqual(['group-keeps-consuming']);
});

it('passes with a member that fetches a corrupt batch once', async () => {
  const { accept } = FetchHandler.prototype;
  let corrupted = 0;
  vi.spyOn(FetchHandler.prototype, 'accept').mockImplementation(function (partition, answer, to) {
    if (corrupted === 0 && answer?.records?.length > 0 && partition.fetchOffset > 10) {
      answer.records = Uint8Array.from(answer.records);
      answer.records[70] ^= 1;
      corrupted++;
    }
    accept.call(this, partition, answer, to);
  });
  expect([await outcome({}, []), corrupted]).toEqual([[], 1]);
});

it('excuses a member that is only slow', async () => {
  expect(await outcome({ maxPollRecords: 1, processingMs: 1_000 })).toEqual(['member-busy']);
});

it('finds a classic coordinator whose heartbeats do not renew the session', async () => {
  const { step } = ClassicGroup.prototype;
  vi.spyOn(ClassicGroup.prototype, 'step').mockImplementation(function (input, now) {
    const effects = step.call(this, input, now);
    return input.kind === 'heartbeat' ? effects.filter(({ kind }) => kind !== 'timer') : effects;
  });
  expect(await outcome({ commitEveryMs: 5_000 })).toContain('no-early-eviction');
});

it('finds the same with KIP-848', async () => {
  const { renewSession } = ConsumerCore.prototype;
  vi.spyOn(ConsumerCore.prototype, 'renewSession').mockImplementation(function (id, ms) {
    if (!this.runs(`session ${id}`)) renewSession.call(this, id, ms);
  });
  expect(await outcome({ protocol: 'consumer' })).toContain('no-early-eviction');
});

it('finds a member that closes without leaving', async () => {
  const { send } = CoordinatorLink.prototype;
  vi.spyOn(CoordinatorLink.prototype, 'send').mockImplementation(
    function (api, body, options, done) {
      if (api.name === 'LeaveGroup') done(null, 'not-sent');
      else send.call(this, api, body, options, done);
    },
  );
  expect(await outcome({}, [])).toEqual(['leaves-on-close']);
});

it('finds a member that ignores max.poll.interval.ms', async () => {
  const stalls = [{ kind: 'stall-processing', by: 'm1', atMs: 3_000, durationMs: 4_500 }];
  expect(await outcome({}, stalls)).toEqual([]);
  vi.spyOn(Vigil.prototype, 'pollDeadlineUs', 'get').mockReturnValue(Infinity);
  expect(await outcome({}, stalls)).toEqual(['stalled-member-yields']);
});
