/** Each case that a check cannot decide, beside the nearest one that it can. */
import { describe, expect, it } from 'vitest';
import { countRisksIn } from '../../../src/base/mark.ts';
import { describeImage } from '../../../src/kafka/metadata/describe-image.ts';
import { MetadataImage } from '../../../src/kafka/metadata/image.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { checkAdministration } from '../../../src/kafka-suite/checks/admin/admin.ts';
import { checkAtRest } from '../../../src/kafka-suite/checks/controller/at-rest.ts';
import { checkCommits } from '../../../src/kafka-suite/checks/groups/commits.ts';
import { fetchedOffsetsWatch } from '../../../src/kafka-suite/checks/groups/coordinator/fetched-offsets.ts';
import { rejoinsWatch } from '../../../src/kafka-suite/checks/groups/coordinator/rejoins.ts';
import { checkLoneCommits } from '../../../src/kafka-suite/checks/groups/lone-commits.ts';
import { committersWatch } from '../../../src/kafka-suite/checks/groups/offsets/committers.ts';
import { calmSendsChecker } from '../../../src/kafka-suite/checks/liveness/calm-sends.ts';
import { promptnessChecker } from '../../../src/kafka-suite/checks/liveness/promptness.ts';
import {
  checkBounded,
  snapshotsInvariant,
} from '../../../src/kafka-suite/checks/quorum/snapshots.ts';
import { voteStatements } from '../../../src/kafka-suite/checks/quorum/votes.ts';
import { eligibleInvariant } from '../../../src/kafka-suite/checks/replication/eligible.ts';
import { offsetEffects } from '../../../src/kafka-suite/checks/transactions/offset-effects.ts';
import { nodeSettings } from '../../../src/kafka-suite/config/settings.ts';
import { noStorage } from '../../../src/kafka-suite/model/stored/storage.ts';
import { Check } from './checks-kit.ts';
import {
  appended,
  committed,
  guarantees,
  leads,
  nothingKnown,
  ordersLog,
  partition,
  Scene,
} from './scenes.ts';
import { opened } from './stage.ts';

/** A value with only the fields that the check reads. */
const stub = (fields: object): never => fields as never;

const seen = (observation: object): never => stub({ id: 0, atUs: 0, boot: 1, observation });

type Report = (property: { readonly name: string }) => void;

/**
 * In order: the excuse of each skip, `exercised` for each `atRisk` and `reported` for each report.
 */
function outcomeOf(act: (report: Report) => void): string[] {
  const outcome: string[] = [];
  countRisksIn({
    risk: () => outcome.push('exercised'),
    skip: (_, excuse) => outcome.push(excuse),
    mark: () => {},
  });
  try {
    act(() => outcome.push('reported'));
  } finally {
    countRisksIn(null);
  }
  return outcome;
}

const modelWith = (storage = noStorage): Check => new Check([1, 2, 3], guarantees(), { storage });

const node = { config: { nodeId: 1, settings: nodeSettings({}) }, boot: 1 };

describe('checks of administration and metadata', () => {
  it('skip the replicas after a cancelled reassignment', () => {
    const reassigned = (replicas: number[] | null) => {
      const change = { does: 'reassign', topic: 'orders', partition: 0, replicas };
      const operations = { withServices: [{ change, outcome: 'ok', invokedUs: 0 }] };
      const empty = { topics: [], described: [], configs: [] };
      const views = [{ ...empty, phase: 'final', atUs: 0, replicas: { [partition]: [1] } }];
      const given = stub({ history: { views, operations }, guarantees: guarantees() });
      return outcomeOf((report) => checkAdministration(given, report));
    };
    expect(reassigned(null)).toContain('replicas-undetermined');
    expect(reassigned([1])).toEqual(['exercised']);
  });

  it('skip an image beyond the known metadata log', () => {
    const against = (records: [] | null) => {
      const metadata = { copyFrom: () => {}, upTo: () => records };
      const empty = () => describeImage(new MetadataImage());
      const copies = { of: () => ({ boot: 1, applied: 0, describe: empty }) };
      const logs = { all: [], metadata };
      return outcomeOf((report) => {
        checkAtRest(stub({ logs, copies, live: [node] }), report);
        const { on } = snapshotsInvariant(stub(logs), report);
        on!['metadata-image']!(seen({ node: 1, describe: empty }));
        on!['snapshot-loaded']!(seen({ node: 1, offset: 0 }));
      });
    };
    expect(against(null)).toEqual(['metadata-history-unknown', 'metadata-history-unknown']);
    expect(against([])).toEqual(['exercised', 'exercised']);
  });
});

describe('checks of the quorum', () => {
  it('skip a vote whose file cannot be read, but not one without a file', () => {
    const withElection = (kept: null | undefined) => {
      const { logs } = modelWith({ ...noStorage, electionOf: () => kept });
      const asked = { replicaId: 2, replicaEpoch: 1, lastOffsetEpoch: 0, lastOffset: 0 };
      const request = { topics: [{ partitions: [asked] }] };
      const answer = { topics: [{ partitions: [{ voteGranted: true }] }] };
      return outcomeOf((report) =>
        voteStatements(logs, [1, 2], report).onResponse!.Vote!(stub({ node: 1, request, answer })),
      );
    };
    // The comparison of the logs comes first.
    expect(withElection(undefined)).toEqual(['exercised', 'election-unreadable']);
    expect(withElection(null)).toEqual(['exercised', 'exercised', 'reported']);
  });

  it('skip the size of a metadata log that has just grown', () => {
    const endingAt = (endUs: number) => {
      const copies = { of: () => ({ applied: 0, shown: seen({}) }) };
      const given = { logs: modelWith().logs, copies, live: [node], isSettled: true, endUs };
      return outcomeOf((report) => checkBounded(stub(given), report));
    };
    expect(endingAt(2_999_999)).toEqual(['snapshot-may-be-pending']);
    expect(endingAt(3_000_000)).toEqual([]);
  });
});

describe('checks of replicas', () => {
  const follows = stub({
    kind: 'follower-started',
    node: 2,
    ...ordersLog,
    leader: 1,
    leaderEpoch: 0,
  });
  const cut = stub({
    kind: 'log-truncated',
    node: 2,
    ...ordersLog,
    to: 0,
    highWatermark: 0,
    knowledge: nothingKnown,
  });
  const skipsOf = (checks: Check, ...observations: Observation[]): string[] =>
    checks.skipsIn(() => {
      for (const one of observations) checks.observe(one, 0);
      checks.soFar();
    });

  it('skip a copy or truncation of what the leader has compacted', () => {
    const compacted = (below: number): Check => {
      const checks = modelWith();
      for (const one of [leads(1, 0, 0), appended(1, 0, 0), follows]) checks.observe(one, 0);
      checks.logs.partition(partition, ordersLog.topicId).compactedBelow = below;
      return checks;
    };
    const removedIn = (checks: Check) =>
      skipsOf(checks, appended(2, 0, 0), cut).filter((one) => one === 'leader-batch-removed');
    expect(removedIn(compacted(1))).toHaveLength(2);
    expect(removedIn(compacted(0))).toEqual([]);
  });

  it('skip a copy from a leader that no longer has a log', () => {
    expect(skipsOf(modelWith(), follows, appended(2, 0, 0))).toEqual(['leader-log-changed']);
    expect(skipsOf(modelWith(), appended(2, 0, 0))).toEqual([]);
  });

  it('skip a new ISR member without a known registration', () => {
    const joins = (registration: object | undefined) => {
      const lives = stub({ registered: () => registration });
      const state = committed(0, { leader: 1, leaderEpoch: 0, partitionEpoch: 0, isr: [1] });
      return outcomeOf((report) =>
        eligibleInvariant(modelWith().logs, lives, report).on!['partition-committed']!(seen(state)),
      );
    };
    expect(joins(undefined)).toEqual(['registration-unseen']);
    expect(joins(seen({ fenced: true }))).toEqual(['exercised', 'reported']);
  });

  it('skip files that cannot be read, but not empty ones', () => {
    const empty = { ...noStorage, logOf: () => ({ batches: [], brokenAt: null }) };
    expect(skipsOf(modelWith(), opened(2), cut)).toEqual(['files-unreadable']);
    expect(skipsOf(modelWith(empty), opened(2), cut)).toEqual([]);
  });
});

describe('checks of groups', () => {
  it('skip a start whose assignment is not in the history', () => {
    const startsAfter = (ownership: object[]) => {
      const starts = [{ stay: 0, partition, atUs: 1, committed: 3 }];
      const groups = { stays: [{ group: 'g' }], commits: [], ownership, starts };
      const log = { inForce: () => 3, between: () => [] };
      const given = { history: { groups, operations: { all: [] } }, groups: { find: () => log } };
      return outcomeOf((report) => checkCommits(stub(given), report));
    };
    const assigned = { stay: 0, does: 'assigned', partitions: [partition], atUs: 0 };
    expect(startsAfter([])).toEqual(['assignment-unseen']);
    expect(startsAfter([assigned])).toEqual(['exercised']);
  });

  it('skip a fetched offset that changed after the request arrived', () => {
    const changedAt = (order: number) => {
      const offsets = new Map([[partition, { offset: 4, order }]]);
      const served = { now: () => ({ order: 1 }), find: () => ({ offsets }) };
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 3 }] }];
      const message = stub({ node: 1, request: { groupId: 'g' }, answer: { topics } });
      return outcomeOf((report) => {
        const on = fetchedOffsetsWatch(stub({ served, report }));
        on['receive OffsetFetch']!(message);
        on['response OffsetFetch']!(message);
      });
    };
    expect(changedAt(2)).toEqual(['offset-changed-meanwhile']);
    expect(changedAt(0)).toEqual(['exercised', 'reported']);
  });

  it('skip the rejoin of a member that has missed a timeout', () => {
    const rejoinsAfter = (timeout: string | null) => {
      const record = { generation: 1, shares: [{ memberId: 'm' }] };
      const group = { record, members: new Map([['m', {}]]), timeoutOf: () => timeout };
      const served = { find: () => group, nodes: { localUs: () => 0 } };
      const on = rejoinsWatch(stub({ served, groups: { find: () => undefined } }));
      const request = { groupId: 'g', memberId: 'm', protocols: [] };
      return outcomeOf(() => on['receive JoinGroup']!(stub({ node: 1, request })));
    };
    expect(rejoinsAfter('session timeout')).toEqual(['member-may-have-timed-out']);
    expect(rejoinsAfter(null)).toEqual([]);
  });

  it('skip an aborted commit whose offset another commit has too', () => {
    const commit = (offset: number, ends: string, outcome: string) => {
      const about = { group: 'g', topic: 'orders', partitions: 1, offset, ends };
      return { kind: 'commit-alone', outcome, about };
    };
    const beside = (offset: number) => {
      const all = [commit(3, 'abort', 'ok'), commit(offset, 'commit', 'info')];
      const given = { history: { operations: { all } }, groups: { find: () => undefined } };
      return outcomeOf((report) => checkLoneCommits(stub(given), report));
    };
    expect(beside(3)).toEqual(['same-offset-committed']);
    expect(beside(4)).toEqual([]);
  });

  it('skip a commit that is older than the record of the owner', () => {
    const assignedAt = (at: number, found = false) => {
      const log = stub({ assigned: new Map([['m', seen({ at, assigned: [partition] })]]) });
      const commit = { kind: 'offset-committed', group: 'g', memberId: 'm', partition };
      const context = { hasOwnClients: true, guarantees: { groups: new Set(['g']) } };
      const record = seen({ ...commit, found, stagedAt: 5, at: 9 });
      return outcomeOf(() => committersWatch(stub(context)).record!(log, record, stub({})));
    };
    expect(assignedAt(6)).toEqual(['assignment-changed-since']);
    expect(assignedAt(4)).toEqual(['exercised']);
    expect(assignedAt(6, true)).toEqual([]);
  });
});

describe('checks of liveness', () => {
  it('skip the median of fewer than ten sends', () => {
    const ofSends = (count: number) => {
      const scene = new Scene();
      for (let offset = 0; offset < count; offset++) scene.acked(offset);
      return outcomeOf((report) => promptnessChecker(100, () => 0)(stub(scene), report));
    };
    expect(ofSends(9)).toEqual(['too-few-sends']);
    expect(ofSends(10)).toEqual(['exercised']);
    expect(ofSends(0)).toEqual([]);
  });

  it('skip a failed transaction without records', () => {
    const failsWith = (values: number[]) => {
      const times = { beganUs: 1, endingUs: 2, endedUs: 3 };
      const all = [{ ...times, by: 'p0', outcome: 'fail', error: 'timeout', values }];
      const sends = [{ ...new Scene().send(), transaction: 0 }];
      const given = stub({ guarantees: guarantees(), history: { sends, transactions: { all } } });
      const calm = { fromUs: () => 0, whyDisrupted: () => null, transactionTimeoutUs: () => 9 };
      return outcomeOf((report) => calmSendsChecker(stub(calm))(given, report));
    };
    expect(failsWith([])).toEqual(['transaction-without-records']);
    expect(failsWith([0])).toEqual(['reported']);
  });
});

describe('checks of transactional offsets', () => {
  const place = { coordinator: '__consumer_offsets-0', group: 'g', partition, leaderEpoch: 0 };
  const batches = [
    { baseOffset: 0, leaderEpoch: 0, producerId: 7, inTransaction: 'records' },
    { baseOffset: 1, leaderEpoch: 0, producerId: 7, inTransaction: 'commit' },
    { baseOffset: 2, leaderEpoch: 0 },
  ];
  const watch = (compactedBelow: number, report: Report) => {
    const batch = (at: number) => batches[at];
    const log = { batch, batchAt: batch, indexOf: (at: number) => at };
    return offsetEffects(stub({ find: () => ({ committed: log, compactedBelow }) }), report).on!;
  };

  it('skip an offset in the compacted part of the log', () => {
    const loadsAfter = (compactedBelow: number) =>
      outcomeOf((report) => {
        const on = watch(compactedBelow, report);
        on['offset-staged']!(seen({ ...place, at: 0 }));
        on['groups-loaded']!(seen({ ...place, end: 3 }));
      });
    expect(loadsAfter(1)).toEqual(['staged-offset-compacted']);
    expect(loadsAfter(0)).toEqual(['exercised', 'reported']);
  });

  it('skip the order after an offset that was loaded at its marker', () => {
    const replaces = (at: number) =>
      outcomeOf((report) => {
        const on = watch(0, report);
        on['offset-committed']!(seen({ ...place, at, found: true }));
        on['offset-committed']!(seen({ ...place, at: 3, stagedAt: 0, found: false }));
      });
    expect(replaces(1)).toEqual(['loaded-at-marker']);
    expect(replaces(2)).toEqual(['reported']);
  });
});
