/** A violation gets the name of a known finding only if that bug's step has occurred. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Channel } from '../../../src/harness/check/channel.ts';
import { foldConsequences } from '../../../src/harness/check/fold.ts';
import { CheckRunner } from '../../../src/harness/check/runner.ts';
import { kafkaFindings } from '../../../src/kafka-suite/bugs/findings.ts';
import { findingPage } from '../../../src/report/fix-guide.ts';
import { knownFindings, watchKnown } from '../../../src/trial/apache/known/registry.ts';
import { RealNodeFacts } from '../../../src/trial/run/node-facts.ts';
import { failureOf, signatureOf } from '../../../src/trial/search/shrink/signature.ts';

/** Steps happen at 10 µs. Each log has ten committed records, and node 1 leads it in epoch 0. */
function trial({ voters = [1], hasFault = true, isRegistered = true } = {}) {
  const [events, realNodes] = [new Channel(), new RealNodeFacts()];
  const batches = [{ baseOffset: 5, inTransaction: 'abort' }];
  const partition = (name) => ({
    partition: name,
    committed: { end: 10, batches },
    replica: (node) => ({ leadsIn: node === 1 ? 0 : -1 }),
  });
  const shareGroups = [{ name: 'jobs', isolation: 'read_committed', maxRecordLocks: 100 }];
  const nameOf = watchKnown({
    events,
    realNodes,
    cluster: { voters, topology: { machineOf: (node) => `b${node}` } },
    impairments: { hadFault: () => hasFault },
    model: { logs: { partition, find: partition }, lives: { isCurrent: () => isRegistered } },
    view: { partitions: new Map([['orders-0', {}]]) },
    trial: { world: { now: 10 }, plan: { workload: { shareGroups } } },
  });
  const steps = {
    realNodes,
    prints(line, node = 1) {
      for (const read of realNodes.readers) read(node, line);
      return steps;
    },
    shows(kind, observation) {
      events.emit(kind, { atUs: 10, observation });
      return steps;
    },
    emits(kind, request, answer = { errorCode: 0 }, peer = 'm1:1') {
      events.emit(kind, { atUs: 10, node: 1, request, answer, peer });
      return steps;
    },
    names: (property, about = {}, more = {}) =>
      nameOf(property, {
        about,
        atUs: 20,
        partition: about.partition ?? null,
        group: about.group,
        evidence: [{ is: 'member', by: 'm1', atUs: 5 }],
        ...more,
      }),
  };
  return steps;
}

const orders = { partition: 'orders-0' };

describe('a restart on a full disk', () => {
  const emptied = (partition) =>
    `[LogLoader partition=${partition}, dir=/data] Found invalid offset during recovery. Deleting`;
  const metadata = emptied('__cluster_metadata-0');

  it('explains what follows when the only controller has emptied its log', () => {
    expect(trial().prints(metadata).names('converges')).toBe('full-disk-recovery');
    expect(trial().prints(metadata).names('converges', {}, { atUs: 9 })).toBeUndefined();
    expect(trial({ hasFault: false }).prints(metadata).names('converges')).toBeUndefined();
  });

  it('explains a record that is missing at the end, beside one that was read earlier', () => {
    const namesOf = (about) =>
      trial().prints(metadata).names('torn-transaction', about, { atUs: 9 });
    expect([{ missing: 2 }, {}].map(namesOf)).toEqual(['full-disk-recovery', undefined]);
  });

  it('explains nothing else while other replicas can repair the log', () => {
    expect(trial().prints(metadata, 2).names('converges')).toBeUndefined();
    expect(
      trial({ voters: [1, 2, 3] })
        .prints(metadata)
        .names('converges'),
    ).toBeUndefined();
    expect(trial().prints(emptied('orders-0')).names('lost-write', orders)).toBeUndefined();
  });

  it('explains the losses of a partition that the emptied replica leads', () => {
    const led = trial()
      .prints(emptied('orders-0'))
      .shows('leader-started', { ...orders, node: 1, epochStart: 0 });
    expect(led.names('lost-write', orders)).toBe('full-disk-recovery');
    expect(led.names('lost-write', { partition: 'orders-1' })).toBeUndefined();
  });
});

it('names a lost metadata record only for a single controller', () => {
  const namesWith = (voters, end) =>
    trial({ voters })
      .shows('quorum-high-watermark', { highWatermark: 7 })
      .shows('log-opened', { partition: '__cluster_metadata-0', end })
      .names('metadata-log-matching');
  expect([namesWith([1], 6), namesWith([1], 7), namesWith([1, 2, 3], 6)]).toEqual([
    'unsynced-metadata',
    undefined,
    undefined,
  ]);
});

it('names differing replicas only if an unregistered leader has written over committed records', () => {
  const namesWith = (isRegistered, baseOffset) =>
    trial({ isRegistered })
      .shows('batch-appended', { ...orders, topicId: 'id', node: 1, leaderEpoch: 0, baseOffset })
      .names('log-matching', { ...orders, node: 1 });
  expect([namesWith(false, 9), namesWith(false, 10), namesWith(true, 9)]).toEqual([
    'leads-unregistered',
    undefined,
    undefined,
  ]);
});

it('names a lost commit only if its group was loaded from an overwritten replica', () => {
  const log = { partition: '__consumer_offsets-0', topicId: 'id', node: 1, leaderEpoch: 0 };
  const namesOn = (node) =>
    trial({ isRegistered: false })
      .shows('batch-appended', { ...log, baseOffset: 9 })
      .shows('offset-committed', {
        node,
        coordinator: log.partition,
        group: 'billing',
        found: true,
      })
      .names('committed-offset-durable', { ...orders, group: 'billing' });
  expect([1, 2].map(namesOn)).toEqual(['leads-unregistered', undefined]);
});

it('names a small ISR only if it lacks just the overwritten replica', () => {
  const namesWith = (isr) =>
    trial({ isRegistered: false })
      .shows('batch-appended', { ...orders, topicId: 'id', node: 1, leaderEpoch: 0, baseOffset: 9 })
      .names('converges', { obstacle: `after healing orders-0 has ISR [${isr}] of [1, 2, 3]` });
  expect([[2, 3], [3], [1, 3]].map(namesWith)).toEqual([
    'leads-unregistered',
    undefined,
    undefined,
  ]);
});

it('names the markers of an unregistered coordinator only if its log is behind', () => {
  const namesWith = (epochStart) =>
    trial({ isRegistered: false })
      .shows('leader-started', { node: 1, partition: '__transaction_state-0', epochStart })
      .names('marker-matches-decision', { node: 1 }, { evidence: [{ is: 'request' }] });
  expect([9, 10].map(namesWith)).toEqual(['leads-unregistered', undefined]);
});

it('attributes a fetch with broker epoch -1 to leads-unregistered, and not one with an old epoch', () => {
  expect(trial().names('stale-broker-epoch-accepted', { of: 2, epoch: -1 })).toBe(
    'leads-unregistered',
  );
  expect(trial().names('stale-broker-epoch-accepted', { of: 2, epoch: 3 })).toBeUndefined();
});

it('names a skipped marker only for a partition that exists, and only there', () => {
  const skipping = (partition) =>
    trial().prints(
      `Couldn't find leader endpoint for partitions Set(${partition}) while trying to send markers`,
    );
  const hangs = 'last-stable-offset-progresses';
  expect(skipping('orders-0').names(hangs, orders)).toBe('offline-partition-marker');
  expect(skipping('orders-0').names(hangs, { partition: 'orders-1' })).toBeUndefined();
  expect(skipping('orders-0').names('record-order', orders)).toBeUndefined();
  expect(skipping('deleted-0').names(hangs, { partition: 'deleted-0' })).toBeUndefined();
});

it('names a torn transaction only after markers for a loaded, uncommitted decision', () => {
  const producer = { producerId: 4, producerEpoch: 2 };
  const namesAfter = (status, loader) => {
    const steps = trial();
    steps.realNodes.loadedDecisions.set('4 2', loader);
    steps.shows('transaction', { ...producer, status });
    return steps
      .emits('request WriteTxnMarkers', { markers: [producer] })
      .names('torn-transaction');
  };
  expect(namesAfter('Ongoing', 1)).toBe('restarted-coordinator');
  expect(namesAfter('PrepareCommit', 1)).toBeUndefined();
  expect(namesAfter('Ongoing', 2)).toBeUndefined();
});

it('names a hanging transaction after a failed load of the transaction log', () => {
  const failed = trial().prints('Error loading transactions from transaction log __transaction');
  expect(failed.names('last-stable-offset-progresses')).toBe('unread-transaction-log');
  expect(failed.names('last-stable-offset-progresses', {}, { atUs: 9 })).toBeUndefined();
});

it('names the rejection of a sequence that the broker compared with an earlier one', () => {
  const rejected = trial().prints(
    'Out of order sequence number for producer 0 at offset 56 in partition orders-0: 4 (incoming seq. number), 2 (earliest seen sequence)',
  );
  const namesOf = (sequence) =>
    rejected.names('batch-judged-by-sequence', { ...orders, producerId: 0, sequence });
  expect([4, 5].map(namesOf)).toEqual(['late-duplicate-produce', undefined]);
});

describe('a share group', () => {
  const about = { ...orders, group: 'jobs' };
  const state = (steps, verb, fields) =>
    steps
      .shows('partition-committed', { ...orders, topicId: 'id' })
      .emits(
        `response ${verb}ShareGroupState`,
        { groupId: 'jobs', topics: [{ topicId: 'id', partitions: [{ partition: 0, ...fields }] }] },
        { results: [{ topicId: 'id', partitions: [{ partition: 0, errorCode: 0 }] }] },
      );

  it('is stopped by aborted records only if they fill its record locks', () => {
    const namesAt = (offset, startOffset) =>
      state(trial(), 'Write', { startOffset }).names('share-keeps-consuming', { ...about, offset });
    expect([namesAt(102, 2), namesAt(101, 2), namesAt(200, 6)]).toEqual([
      'aborted-share-window',
      undefined,
      undefined,
    ]);
  });

  it('is stopped by deleted records only while the broker says so', () => {
    const stuck = trial().prints(
      'The log start offset: 16 is not greater than the start offset: 16 for the share partition: jobs-IAE3ySu1TV2hcmmsfg_niQ:orders-0',
    );
    expect(stuck.names('share-keeps-consuming', about, { atUs: 1_000_010 })).toBe(
      'deleted-share-gap',
    );
    expect(stuck.names('share-keeps-consuming', about, { atUs: 1_000_011 })).toBeUndefined();
  });

  it('loses its state only to an initialization in the epoch of an earlier write', () => {
    const namesIn = (stateEpoch) =>
      state(state(trial(), 'Write', { stateEpoch: 1 }), 'Initialize', { stateEpoch }).names(
        'share-completion-final',
        about,
      );
    expect([1, 2].map(namesIn)).toEqual(['late-share-initialization', undefined]);
  });
});

describe('a consumer group', () => {
  const about = { group: 'billing', first: 'm1' };

  it('has two owners after a join on an older connection, and not after a rejoin', () => {
    const heartbeat = (steps, memberEpoch, port) =>
      steps.emits(
        'response ConsumerGroupHeartbeat',
        { groupId: 'billing', memberId: 'id', memberEpoch },
        undefined,
        `m1:${port}`,
      );
    const namesOn = (port) =>
      heartbeat(heartbeat(trial(), 1, 2), 0, port).names('exclusive-ownership', about);
    expect([1, 2].map(namesOn)).toEqual(['abandoned-join', undefined]);
  });

  it('has two owners after a conversion only if the first owned the partition by then', () => {
    const converted = trial()
      .emits('response JoinGroup', { groupId: 'billing' }, { errorCode: 0, generationId: 1 })
      .prints('[GroupId billing] Converted the classic group to a consumer group.');
    const namesSince = (atUs) =>
      converted.names('exclusive-ownership', about, {
        evidence: [{ is: 'member', by: 'm1', atUs }],
      });
    expect([5, 15].map(namesSince)).toEqual(['converts-in-rebalance', undefined]);
  });

  it('lacks an owner after the return of a static member only until the next generation', () => {
    const returned = trial()
      .shows('group-generation', { group: 'billing', generation: 4 })
      .emits(
        'response JoinGroup',
        { groupId: 'billing', groupInstanceId: 'm2', memberId: '' },
        { errorCode: 0, generationId: 4 },
      );
    expect(returned.names('group-converges', about)).toBe('outdated-static-member');
    returned.shows('group-generation', { group: 'billing', generation: 5 });
    expect(returned.names('group-converges', about)).toBeUndefined();
  });

  describe('whose coordinator restores the old id of a static member', () => {
    const reverting = () =>
      trial().prints(
        'Failed to persist metadata for group billing static member new with group instance id m1 due to a timeout. Reverting to old member id old.',
      );

    it('evicts only the new id for a known reason', () => {
      const namesFor = (memberId) =>
        reverting().names('no-early-eviction', { ...about, memberId, silentMs: 1 });
      expect(['new', 'other'].map(namesFor)).toEqual(['reverted-static-member', undefined]);
    });

    it('lacks an owner only in a generation in which the old id got no assignment', () => {
      const emptying = (id) =>
        reverting().prints(`Sending empty assignment to member ${id} of billing for generation 7`);
      const later = emptying('old').shows('group-generation', { ...about, generation: 8 });
      expect(
        [emptying('old'), emptying('other'), later].map((one) =>
          one.names('group-converges', about),
        ),
      ).toEqual(['reverted-static-member', undefined, undefined]);
    });
  });

  it('skips a rebalance for a known reason only if the member joined without an id', () => {
    const namesFor = (memberId) =>
      trial().names('rejoin-rebalances', about, {
        evidence: [{ is: 'answer', api: 'JoinGroup', says: { memberId } }],
      });
    expect(['', 'm1-id'].map(namesFor)).toEqual(['outdated-static-member', undefined]);
  });
});

it('has one record for each page of a finding, and for each finding that it recognizes', () => {
  const folder = 'scenarios/apache/findings';
  const pages = readdirSync(folder).map((name) => join(folder, name));
  const ids = kafkaFindings.map(({ id }) => id);
  expect(ids.map(findingPage).sort()).toEqual(pages.sort());
  expect(ids).toEqual(expect.arrayContaining(knownFindings.map(({ id }) => id)));
});

it('has a program without Ordeal for each serious finding', () => {
  const script = readFileSync('scenarios/apache/plain/run.sh', 'utf8');
  const serious = kafkaFindings.filter(({ grade }) => grade === 'serious');
  expect(script.match(/[\w-]+(?=\) class=)/g).sort()).toEqual(
    serious.map(({ id, page = id }) => page).sort(),
  );
});

describe('a known finding hides no other violation', () => {
  const [cause, effect] = [{ name: 'cause' }, { name: 'effect', follows: ['cause'] }];
  const finding = { about: {}, atUs: 0, evidence: [{ is: 'batch' }] };
  const known = { ...finding, knownFinding: 'known' };

  it('by using up the violations that a trial keeps of a property', () => {
    const { report, violations } = new CheckRunner(new Channel());
    for (const one of [known, known, known, known, finding]) report(cause, one);
    expect(violations.at(-1).knownFinding).toBeUndefined();
  });

  it('as its consequence, or in the signature of the failure', () => {
    const { report, violations: all } = new CheckRunner(new Channel());
    report(cause, known);
    report(effect, finding);
    const violations = foldConsequences(all);
    expect(failureOf({ violations }).property).toBe('effect');
    expect(signatureOf(violations[0])).toEqual({ property: 'cause', shape: 'known' });
  });
});
