// @slowest
/**
 * Plans that once broke a promise, why, and what must recur in each: a plan in which the old
 * situation does not come about any more has proved nothing, and fails. They are kept as plans, not
 * as seeds: a change of the code shifts what a seed generates. New ones go into `plans/` and get a
 * line here; a scenario keeps its name, which seeds the world together with the number.
 */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import chaos from '../../scenarios/chaos.ts';
import groupChaos from '../../scenarios/group-chaos.ts';
import jbodFailure from '../../scenarios/jbod-failure.ts';
import partitionLeader from '../../scenarios/partition-leader.ts';
import swarm from '../../scenarios/swarm.ts';
import transactionalChaos from '../../scenarios/transactional-chaos.ts';
import type { Observation } from '../../src/kafka/observation.ts';
import { ReplicaLog } from '../../src/kafka-suite/model/replica-log.ts';
import { runTrial } from '../../src/sweep/trial/steps.ts';
import { Coverage } from '../../src/trial/coverage/coverage.ts';
import type { Scenario } from '../../src/trial/scenario/scenario.ts';
import { mostSeeds, recursUnderSomeSeed, savedPlan } from './plans.ts';
import { alone, farNetwork, fullDisk, heavy, unevenNetwork } from './scenarios.ts';

interface Regression {
  readonly plan: string;
  readonly scenario: Scenario;
  readonly cause: string;
  /** A mark that must be reached again, or whether one of these observations is it. */
  readonly recurs: string | Sight;
}

/** Told of each observation in turn: true when it is what must recur. */
type Sight = () => (observation: Observation) => boolean;

/** A log that has looked for expired producers is cut, and has an open transaction then. */
const reopenedByCut: Sight = () => {
  const looked = new Set<string>();
  return (seen) => {
    if (seen.kind === 'producers-expired') looked.add(`${seen.node} ${seen.partition}`);
    if (seen.kind !== 'log-truncated') return false;
    return seen.knowledge.firstOpen >= 0 && looked.has(`${seen.node} ${seen.partition}`);
  };
};

/** A replica is removed, and opened later with more than was appended to it since. */
const backFromRemoval: Sight = () => {
  const endSinceRemoval = new Map<string, number>();
  return (seen) => {
    if (!('topicId' in seen && 'partition' in seen)) return false;
    const key = `${seen.node} ${seen.topicId} ${seen.partition}`;
    if (seen.kind === 'log-deleted') endSinceRemoval.set(key, 0);
    if (seen.kind === 'log-flushed') endSinceRemoval.delete(key);
    const end = endSinceRemoval.get(key);
    if (end === undefined) return false;
    if (seen.kind === 'batch-appended') endSinceRemoval.set(key, seen.lastOffset + 1);
    return seen.kind === 'log-opened' && seen.end > end;
  };
};

/** A node appends records, and has not told yet that it lost the quorum to another one. */
const deposedUntold: Sight = () => {
  const leadsIn = new Map<number, number>();
  return (seen) => {
    if (seen.kind === 'quorum-state')
      leadsIn.set(seen.node, seen.role === 'leader' ? seen.epoch : -1);
    const own = seen.kind === 'batch-appended' ? (leadsIn.get(seen.node) ?? -1) : -1;
    return own >= 0 && own < Math.max(...leadsIn.values());
  };
};

/** A leader starts of which a later epoch is committed already. */
const lateLeader: Sight = () => {
  const newest = new Map<string, number>();
  return (seen) => {
    if (seen.kind === 'partition-committed') {
      const known = newest.get(seen.partition) ?? -1;
      newest.set(seen.partition, Math.max(known, seen.leaderEpoch));
    }
    return seen.kind === 'leader-started' && seen.leaderEpoch < (newest.get(seen.partition) ?? -1);
  };
};

/** A transactional id gets two new epochs with no transaction between them. */
const lateBeginning: Sight = () => {
  const unused = new Map<string, number>();
  return (seen) => {
    if (seen.kind !== 'transaction' || seen.status !== 'Empty') return false;
    const before = unused.get(seen.transactionalId);
    unused.set(seen.transactionalId, seen.producerEpoch);
    return before === seen.producerEpoch - 1;
  };
};

/** The broker is fenced that was the last to bring another into an ISR. */
const fencedOutOfTurn: Sight = () => {
  let expander = -1;
  const sizes = new Map<string, number>();
  let newest = -1;
  return (seen) => {
    if (seen.kind !== 'partition-committed' && seen.kind !== 'broker-committed') return false;
    if (seen.offset <= newest) return false;
    newest = seen.offset;
    if (seen.kind === 'broker-committed') return seen.fenced && seen.broker === expander;
    if (seen.isr.length > (sizes.get(seen.partition) ?? Infinity)) expander = seen.leader;
    sizes.set(seen.partition, seen.isr.length);
    return false;
  };
};

/** A classic group ends while it has members. */
const converted: Sight = () => {
  const members = new Map<string, number>();
  return (seen) => {
    if (seen.kind !== 'group-generation') return false;
    const before = members.get(seen.group) ?? 0;
    members.set(seen.group, seen.members.length);
    return seen.generation < 0 && before > 0;
  };
};

/** A replica compacts up to a marker that stands at its restored high watermark. */
const compactedAhead: Sight = () => {
  const known = new Set<string>();
  return (seen) => {
    if (seen.kind === 'marker-appended') known.add(`marker ${seen.partition} ${seen.offset}`);
    if (seen.kind === 'high-watermark-restored')
      known.add(`restored ${seen.partition} ${seen.highWatermark}`);
    if (seen.kind !== 'log-compacting') return false;
    return ['marker', 'restored'].every((what) =>
      known.has(`${what} ${seen.partition} ${seen.to}`),
    );
  };
};

/** A replica compacts a segment in whose middle its log starts. */
const compactedBelowStart: Sight = () => {
  const starts = new Map<string, number>();
  return (seen) => {
    if (seen.kind === 'log-start-moved') starts.set(`${seen.node} ${seen.partition}`, seen.start);
    if (seen.kind !== 'log-compacted') return false;
    return seen.from < (starts.get(`${seen.node} ${seen.partition}`) ?? 0);
  };
};

/** A member that stays loses partitions without being asked to give them up. */
const takenAtOnce: Sight = () => {
  const had = new Map<string, number>();
  return (seen) => {
    if (seen.kind !== 'member-assigned') return false;
    const before = had.get(seen.memberId) ?? 0;
    had.set(seen.memberId, seen.assigned.length);
    return seen.epoch > 0 && seen.assigned.length + seen.revoking.length < before;
  };
};

/** A replica begins with a marker in its log that it does not know to be committed. */
const opensWithMarker: Sight = () => {
  const markers = new Map<string, number>();
  return (seen) => {
    if (seen.kind === 'marker-appended') markers.set(`${seen.node} ${seen.partition}`, seen.offset);
    if (seen.kind !== 'high-watermark-restored') return false;
    return (markers.get(`${seen.node} ${seen.partition}`) ?? -1) >= seen.highWatermark;
  };
};

const regressions: readonly Regression[] = [
  {
    plan: 'divergence-below-the-log-start',
    scenario: swarm,
    cause: 'a follower kept the producer state of a diverged record that its leader had deleted',
    recurs: 'unverified-tail-dropped',
  },
  {
    plan: 'heartbeat-held-over-an-election',
    scenario: swarm,
    cause:
      'a late heartbeat asked to be fenced, and counted for the tenure in which a fault had caught it',
    recurs: fencedOutOfTurn,
  },
  {
    plan: 'former-copy-of-a-moved-replica',
    scenario: swarm,
    cause:
      'a power loss brought back the copy of before a move, and it served while the new one was offline',
    recurs: 'replica-moved',
  },
  {
    plan: 'offsets-while-transactions-are-upgraded',
    scenario: swarm,
    cause: 'a producer kept its epoch for the newer protocol: one end counted for two transactions',
    recurs: 'second-protocol-begun',
  },
  {
    plan: 'failed-sync-of-a-rolled-segment',
    scenario: heavy,
    cause: 'a log whose background flush had failed went on answering reads, without what was lost',
    recurs: 'flush-failed',
  },
  {
    plan: 'request-before-stored-election',
    scenario: fullDisk,
    cause: 'a voter heard requests before it knew its stored election, and its epoch fell',
    recurs: 'quorum-not-ready',
  },
  {
    plan: 'late-registration-of-a-former-life',
    scenario: heavy,
    cause: 'a held-up registration of a former process replaced the living one, fenced for ever',
    recurs: 'registration-replaced',
  },
  {
    plan: 'late-news-of-an-election',
    scenario: heavy,
    cause: 'the checker blamed a leader that learned late of its election for what later ones took',
    recurs: lateLeader,
  },
  {
    plan: 'appends-of-a-process-that-has-ended',
    scenario: alone,
    cause: 'what a process showed after it had ended itself, in the same event, was taken for real',
    recurs: 'shown-after-end',
  },
  {
    plan: 'first-batch-of-a-new-producer-refused',
    scenario: unevenNetwork,
    cause:
      'a leader took a later batch of a producer it did not know, and the first stood behind it',
    recurs: 'first-batch-sent-again',
  },
  {
    plan: 'first-batch-overtaken-far-away',
    scenario: farNetwork,
    cause:
      'the same, where the first batch was not acknowledged: records of one key changed places',
    recurs: 'first-batch-sent-again',
  },
  {
    plan: 'cut-while-a-flush-is-held',
    scenario: chaos,
    cause: 'a voter took for durable what had been cut from its log since the flush',
    recurs: 'cut-during-flush',
  },
  {
    plan: 'cut-after-a-failed-sync',
    scenario: swarm,
    cause: 'a log whose disk had failed was cut by what the failure had left of it, far too low',
    recurs: 'flush-failed',
  },
  {
    plan: 'late-join-of-a-static-member',
    scenario: swarm,
    cause: 'a join that a member had given up came late, and its partitions were given to others',
    recurs: 'coordinator-lost-before-asked',
  },
  {
    plan: 'fetch-of-a-dead-follower-held',
    scenario: jbodFailure,
    cause: 'a leader waited for a dead follower whose fetch it took up late, and was blamed',
    recurs: 'sync-failed',
  },
  {
    plan: 'group-converted-while-described',
    scenario: groupChaos,
    cause: 'a group changed its protocol between two questions, and was told of as not there',
    recurs: converted,
  },
  {
    plan: 'compaction-before-a-marker-is-replicated',
    scenario: swarm,
    cause: 'the checker did not count a transaction whose marker only the compacting replica had',
    recurs: compactedAhead,
  },
  {
    plan: 'compaction-below-the-log-start',
    scenario: swarm,
    cause: 'the checker took an aborted record that was deleted before it looked for committed',
    recurs: compactedBelowStart,
  },
  {
    plan: 'copy-that-awaits-its-restart',
    scenario: swarm,
    cause: 'the budget counted on a broker that was to restart uncleanly, having lost a disk',
    recurs: 'log-directory-offline',
  },
  {
    plan: 'move-of-a-damaged-replica',
    scenario: swarm,
    cause: 'a damaged replica was asked to move, and was never healed',
    recurs: 'replica-healed',
  },
  {
    plan: 'checkpoint-of-a-healed-replica',
    scenario: swarm,
    cause: 'a checkpoint that was under way was told as of the replica that had come since',
    recurs: 'replica-healed',
  },
  {
    plan: 'damaged-header-below-min-bytes',
    scenario: swarm,
    cause: 'a fetch that wanted more bytes met a damaged header, which ended its broker',
    recurs: 'replica-damaged',
  },
  {
    plan: 'taken-while-told-as-not-owned',
    scenario: swarm,
    cause: 'a member took partitions while its heartbeat said that it had none: two owned them',
    recurs: takenAtOnce,
  },
  {
    plan: 'given-up-beginning-in-the-calm',
    scenario: transactionalChaos,
    cause: 'an InitProducerId that was given up came in the calm, and its fencing was blamed',
    recurs: lateBeginning,
  },
  {
    plan: 'join-behind-a-later-join',
    scenario: swarm,
    cause:
      'a join that was given up came behind the next, and what its member owned went to others',
    recurs: 'heartbeat-overtaken',
  },
  {
    plan: 'in-doubt-behind-a-refused-batch',
    scenario: swarm,
    cause: 'batches in doubt behind a refused one held up their partition until their deadline',
    recurs: 'batch-stranded',
  },
  {
    plan: 'follower-that-waits-into-the-calm',
    scenario: partitionLeader,
    cause:
      'a follower heard only in the calm that a fault had cost it its connection: sends waited',
    recurs: 'answer-timed-out',
  },
  {
    plan: 'group-that-is-empty-at-the-last-look',
    scenario: groupChaos,
    cause: 'the last look deleted a group whose only member had left, stalled beyond the calm',
    recurs: 'poll-overdue',
  },
  {
    plan: 'static-member-that-stalls-and-then-commits',
    scenario: groupChaos,
    cause: 'a static member missed a rebalance, busy with records and then with their commit',
    recurs: 'poll-overdue',
  },
  {
    plan: 'cut-marker-of-an-expired-producer',
    scenario: swarm,
    cause: 'a cut took the marker of a producer that had expired: its transaction stayed decided',
    recurs: reopenedByCut,
  },
  {
    plan: 'damaged-replica-that-comes-back',
    scenario: swarm,
    cause: 'a power loss undid the removal of a damaged replica, which was taken for the new one',
    recurs: backFromRemoval,
  },
  {
    plan: 'two-topics-of-one-name-on-one-broker',
    scenario: swarm,
    cause: 'a flush was checked by the files of a former topic of that name, in another directory',
    recurs: 'replica-set-aside',
  },
  {
    plan: 'coordinators-with-clocks-apart',
    scenario: swarm,
    cause: 'a drift had left clocks apart: a new coordinator aborted a transaction before its time',
    recurs: 'transaction-timed-out',
  },
  {
    plan: 'backlog-that-outlasts-a-take-over',
    scenario: swarm,
    cause: 'sends waited behind a backlog from chaos, every batch of which had to be split',
    recurs: 'batch-split',
  },
  {
    plan: 'marker-found-at-opening',
    scenario: swarm,
    cause: 'a marker that a leader finds in its log decides, though it is not committed',
    recurs: opensWithMarker,
  },
  {
    plan: 'damaged-twice-in-one-epoch',
    scenario: swarm,
    cause: 'a replica was emptied twice in one epoch, and a late fetch brought it into the ISR',
    recurs: 'damaged-while-lost',
  },
  {
    plan: 'wipe-beside-a-late-registration',
    scenario: swarm,
    cause: 'the budget counted on a broker that a late registration of a dead process put out',
    recurs: 'registration-replaced',
  },
  {
    plan: 'two-owners-of-a-topic-made-again',
    scenario: swarm,
    cause: 'a member read a topic that was made again before it was told who owns that',
    recurs: 'topic-recreated',
  },
  {
    plan: 'deposed-while-its-election-is-held',
    scenario: swarm,
    cause: 'the checker took what a broker appended for a deed of the controller beside it',
    recurs: deposedUntold,
  },
  {
    plan: 'members-refused-again-and-again',
    scenario: swarm,
    cause: 'the last look missed members in a group that refuses them for their protocol',
    recurs: 'upgrade-refused',
  },
  {
    plan: 'rack-with-a-damaged-broker',
    scenario: swarm,
    cause: 'the budget let a good broker be killed together with a damaged one that was in sync',
    recurs: 'replica-damaged',
  },
  {
    plan: 'only-commits-expire',
    scenario: swarm,
    cause: 'a group seemed idle: no commit got its response, and the stored offsets expired',
    recurs: () => (seen) => seen.kind === 'offset-committed' && seen.offset < 0,
  },
  {
    plan: 'topic-recreated-before-registration',
    scenario: swarm,
    cause: 'the only topic stayed deleted, because a broker had not registered yet',
    recurs: 'topic-recreated',
  },
  {
    plan: 'coordinator-left-with-one-replica',
    scenario: swarm,
    cause: 'a transaction had to commit offsets while the only replica of their partition was down',
    recurs: () => (seen) =>
      seen.kind === 'partition-committed' &&
      seen.partition.startsWith('__consumer_offsets') &&
      seen.replicas.length === 1 &&
      seen.leader < 0,
  },
];

/** Counts what a trial reaches, and waits for what must recur. */
class Recurrence extends Coverage {
  readonly #mark: string | null;
  readonly #isIt: (observation: Observation) => boolean;
  #seen = false;

  constructor(recurs: string | Sight) {
    super();
    this.#mark = typeof recurs === 'string' ? recurs : null;
    this.#isIt = typeof recurs === 'string' ? () => false : recurs();
  }

  override observe(observation: Observation): void {
    super.observe(observation);
    if (this.#isIt(observation)) this.#seen = true;
  }

  get came(): boolean {
    return this.#seen || (this.#mark !== null && this.times('mark', this.#mark) > 0);
  }
}

describe('what once broke holds now:', () => {
  for (const { plan: name, scenario, cause, recurs } of regressions) {
    it(cause, async () => {
      const came = await recursUnderSomeSeed(name, async (plan) => {
        const coverage = new Recurrence(recurs);
        const { result } = await runTrial(scenario, plan.seed, { plan, coverage });
        expect(result.faults.length).toBeGreaterThan(0);
        expect(result.violations).toEqual([]);
        expect(result.verdict).toBe('pass');
        return coverage.came;
      });
      expect(came, `${name} no longer bites: the old situation did not recur`).toBe(true);
    });
  }
});

it('a plan in which nothing recurs is told', async () => {
  const plan = { ...savedPlan('late-news-of-an-election'), faults: [] };
  const coverage = new Recurrence(lateLeader);
  await runTrial(heavy, plan.seed, { plan, coverage });
  expect(coverage.came).toBe(false);
});

it('damaged-replica-that-comes-back fails if a removed replica loses its damage', async () => {
  const { removed } = ReplicaLog.prototype;
  const forgets = vi.spyOn(ReplicaLog.prototype, 'removed').mockImplementation(function (stay) {
    this.isDamaged = false;
    removed.call(this, stay);
  });
  onTestFinished(() => forgets.mockRestore());
  const plan = savedPlan('damaged-replica-that-comes-back');
  let found = [];
  for (let more = 0; more < mostSeeds && found.length === 0; more++) {
    const seed = String(Number(plan.seed) + more);
    found = (await runTrial(swarm, seed, { plan: { ...plan, seed } })).result.violations;
  }
  expect(found[0]?.property).toBe('recovered-as-written');
});
