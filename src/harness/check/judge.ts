/**
 * All invariants and checkers together. Observations go in as they happen; at the end the history
 * is judged, what is not owed by the configuration is left out, the consequences of a loss or a
 * repetition are folded into it, and what is left are the violations.
 */
import type { Micros, NodeId, Offset } from '../../base/ids.ts';
import { isCounted } from '../../base/mark.ts';
import { secondsToMicros } from '../../base/time.ts';
import type { Observation } from '../../kafka/observation.ts';
import { checkAdministration } from '../../kafka-suite/checks/admin/admin.ts';
import { checkLookUps } from '../../kafka-suite/checks/admin/look-ups.ts';
import type {
  Case,
  Checker,
  Invariant,
  OwnJudging,
  Proof,
  Report,
  Violation,
} from '../../kafka-suite/checks/contract.ts';
import {
  type AtRest,
  checkAtRest,
  type LiveNode,
} from '../../kafka-suite/checks/controller/at-rest.ts';
import { livesStatements } from '../../kafka-suite/checks/controller/broker-epochs.ts';
import { controllerStatements } from '../../kafka-suite/checks/controller/decisions.ts';
import { checkContents } from '../../kafka-suite/checks/delivery/contents.ts';
import { checkLosses } from '../../kafka-suite/checks/delivery/losses.ts';
import { checkOffsets } from '../../kafka-suite/checks/delivery/offsets.ts';
import { checkOrder } from '../../kafka-suite/checks/delivery/order.ts';
import { checkPolls } from '../../kafka-suite/checks/delivery/polls.ts';
import {
  producerDemands,
  producerIdStatements,
} from '../../kafka-suite/checks/delivery/producers.ts';
import { checkSurvival, putAtRisk } from '../../kafka-suite/checks/delivery/survival.ts';
import { Dispatch } from '../../kafka-suite/checks/dispatch.ts';
import { assignmentsWatch } from '../../kafka-suite/checks/groups/assignments-watch.ts';
import { checkCloses } from '../../kafka-suite/checks/groups/closes.ts';
import { checkCommits } from '../../kafka-suite/checks/groups/commits.ts';
import { checkDeletions } from '../../kafka-suite/checks/groups/deletions.ts';
import { checkGivenUp } from '../../kafka-suite/checks/groups/given-up.ts';
import { checkLoneCommits } from '../../kafka-suite/checks/groups/lone-commits.ts';
import { offsetsWatch } from '../../kafka-suite/checks/groups/offsets-watch.ts';
import { checkOwnership } from '../../kafka-suite/checks/groups/ownership.ts';
import { checkProcessing } from '../../kafka-suite/checks/groups/processing.ts';
import { recordsWatch } from '../../kafka-suite/checks/groups/records-watch.ts';
import { groupStatements } from '../../kafka-suite/checks/groups/responses.ts';
import { checkAnswers } from '../../kafka-suite/checks/liveness/answers.ts';
import { quorumStatements } from '../../kafka-suite/checks/quorum/leadership.ts';
import { voteStatements } from '../../kafka-suite/checks/quorum/votes.ts';
import { isOwed, type PropertyName, propertyOf } from '../../kafka-suite/checks/registry.ts';
import { copyingInvariant } from '../../kafka-suite/checks/replication/copying.ts';
import { eligibleInvariant } from '../../kafka-suite/checks/replication/eligible.ts';
import { isrInvariant } from '../../kafka-suite/checks/replication/isr.ts';
import { leadersInvariant } from '../../kafka-suite/checks/replication/leaders.ts';
import { logsInvariant } from '../../kafka-suite/checks/replication/logs.ts';
import { partitionStatements } from '../../kafka-suite/checks/replication/responses.ts';
import type { Demand, Receipt, Statement } from '../../kafka-suite/checks/requests.ts';
import { compactionInvariant } from '../../kafka-suite/checks/storage/compaction.ts';
import { recoveryInvariant } from '../../kafka-suite/checks/storage/recovery.ts';
import { retentionInvariant } from '../../kafka-suite/checks/storage/retention.ts';
import { syncedInvariant } from '../../kafka-suite/checks/storage/synced.ts';
import { transactionStatements } from '../../kafka-suite/checks/transactions/responses.ts';
import { checkResults } from '../../kafka-suite/checks/transactions/results.ts';
import { transactionSteps } from '../../kafka-suite/checks/transactions/transaction-steps.ts';
import { checkTransactions } from '../../kafka-suite/checks/transactions/transactions.ts';
import type { Guarantees } from '../../kafka-suite/config/guarantees.ts';
import type { History } from '../../kafka-suite/history/history.ts';
import { DeposedLeaders } from '../../kafka-suite/model/deposed.ts';
import { GroupLogs } from '../../kafka-suite/model/groups/group-logs.ts';
import { Incarnations } from '../../kafka-suite/model/incarnations.ts';
import { Lives } from '../../kafka-suite/model/lives.ts';
import { MetadataCopies } from '../../kafka-suite/model/metadata-copies.ts';
import { ClusterLogs } from '../../kafka-suite/model/partition-logs.ts';
import { Standing } from '../../kafka-suite/model/standing.ts';
import { noStorage, type Storage } from '../../kafka-suite/model/stored/storage.ts';
import { versionOrder } from '../../kafka-suite/model/version-order.ts';
import type { ProcessEnd } from '../../sim/machine.ts';
import { foldConsequences } from './fold.ts';

const checkers: readonly Checker[] = [
  checkAdministration,
  checkAnswers,
  checkCloses,
  checkCommits,
  checkLoneCommits,
  checkGivenUp,
  checkContents,
  checkDeletions,
  checkLookUps,
  checkLosses,
  checkOffsets,
  checkOrder,
  checkOwnership,
  checkPolls,
  checkProcessing,
  checkResults,
  checkTransactions,
];

/** Of a consequence the cause is found by then, or never. */
const causeWithinUs = secondsToMicros(10);
/** Of one property and partition so many violations are kept: the first ones tell the story. */
const mostOfAKind = 3;

export interface JudgeOptions {
  /** The disks of the nodes; without them what they hold is taken from what nodes show. */
  readonly storage?: Storage;
  /** Of the history that is judged: observations and operations call topics by the same names. */
  readonly incarnations?: Incarnations;
  readonly timeouts?: Timeouts;
  /** How much of `orders-0` clients have asked to be deleted so far. */
  readonly deletableBelow?: (partition: string) => Offset;
  /** What the scenario brings. */
  readonly own?: OwnJudging;
}

/** By which nodes judge each other. */
interface Timeouts {
  /** `controller.quorum.fetch.timeout.ms`. */
  readonly quorumFetchMs: number;
  /** `replica.lag.time.max.ms`. */
  readonly replicaLagMs: number;
  /** `broker.session.timeout.ms` of a running controller, which may have its own. */
  readonly brokerSessionMs: (node: NodeId) => number;
  /** So long the plan may hold a request in a node's queue; not at all where it is not given. */
  readonly queuedMs?: number;
}

const kafkaTimeouts: Timeouts = {
  quorumFetchMs: 2_000,
  replicaLagMs: 30_000,
  brokerSessionMs: () => 9_000,
};

const nothingOwn: OwnJudging = { properties: [], checkers: [], invariants: [] };

export class Judge {
  readonly #guarantees: Guarantees;
  readonly #own: OwnJudging;
  readonly logs: ClusterLogs;
  readonly copies = new MetadataCopies();
  readonly #lives = new Lives();
  readonly groups: GroupLogs;
  readonly #invariants: readonly Invariant[];
  readonly #dispatch: Dispatch;
  readonly #standing: Standing;
  readonly #deposed: DeposedLeaders;
  readonly #violations: Violation[] = [];
  readonly #counts = new Map<string, number>();
  #observations = 0;

  constructor(
    voters: readonly NodeId[],
    guarantees: Guarantees,
    {
      storage = noStorage,
      incarnations = new Incarnations(),
      timeouts = kafkaTimeouts,
      deletableBelow = () => 0,
      own = nothingOwn,
    }: JudgeOptions = {},
  ) {
    this.#guarantees = guarantees;
    this.#own = own;
    this.logs = new ClusterLogs(incarnations, storage);
    this.#standing = new Standing(incarnations);
    this.#deposed = new DeposedLeaders(incarnations);
    this.groups = new GroupLogs([
      recordsWatch(this.logs, this.report),
      offsetsWatch(this.report),
      assignmentsWatch(this.report),
    ]);
    this.#invariants = [
      leadersInvariant(this.report),
      logsInvariant(this.logs, voters, guarantees, this.report),
      retentionInvariant(this.logs, { guarantees, deletableBelow }, this.report),
      copyingInvariant(this.logs, this.report),
      eligibleInvariant(this.logs, this.#lives, this.report),
      isrInvariant(this.logs, this.#lives, this.report),
      recoveryInvariant(this.logs, this.report),
      compactionInvariant(this.logs, this.report),
      syncedInvariant(this.logs, voters, guarantees, this.report),
      transactionSteps(this.report),
      partitionStatements(this.logs, timeouts, this.report),
      livesStatements(this.logs, this.#lives, this.report),
      controllerStatements(this.logs, this.#lives, timeouts.brokerSessionMs, this.report),
      producerDemands(this.report),
      producerIdStatements(this.report),
      ...groupStatements(this.report),
      ...transactionStatements(this.report),
      quorumStatements({ voters, fetchTimeoutMs: timeouts.quorumFetchMs }, this.report),
      voteStatements(this.logs, voters, this.report),
      ...own.invariants.map((make) => make(this.report)),
    ];
    // What invariants look into knows of an observation before they do.
    const ofLeaders = [this.#standing, this.#deposed];
    const known: Invariant[] = [this.logs, this.#lives, this.copies, ...ofLeaders, this.groups];
    this.#dispatch = new Dispatch([...known, ...this.#invariants]);
  }

  /** Anything found to be broken, also by those who are no checkers (the runner's bounds). */
  readonly report: Report = (broken, { about, atUs, partition, producer, group, evidence }) => {
    if (!isOwed(broken, this.#guarantees, partition, { producer, group })) return;
    const property = broken.name as PropertyName;
    const kind = `${property}/${partition}`;
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    if (count > mostOfAKind) return;
    this.#violations.push({ property, about, atUs, partition, evidence, brokeWith: [] });
  };

  /** Whether the property was found broken so far. */
  hasFound(name: PropertyName): boolean {
    return this.#violations.some(({ property }) => property === name);
  }

  /** Whether any but these was, and no other is to come that it would be a consequence of. */
  hasFoundCause(known: readonly PropertyName[], nowUs: Micros): boolean {
    return this.#violations.some(({ property, atUs }) => {
      if (known.includes(property)) return false;
      const { follows = [] } = propertyOf(property, this.#own.properties);
      return follows.length === 0 || nowUs - atUs > causeWithinUs;
    });
  }

  /** `boot`: which process of the node's machine shows it. */
  observe(observation: Observation, atUs: Micros, boot = 1): void {
    this.#dispatch.show({ id: this.#observations++, atUs, boot, observation });
  }

  /** Who is shown the answers of an API, by its name. */
  get statements(): ReadonlyMap<string, (statement: Statement) => void> {
    return handlersByName(this.#invariants.flatMap((one) => [one.statements, one.onResponse]));
  }

  /** The same of its requests. */
  get demands(): ReadonlyMap<string, (demand: Demand) => void> {
    return handlersByName(this.#invariants.flatMap((one) => [one.demands, one.onRequest]));
  }

  /** And of its requests as they are taken up. */
  get receipts(): ReadonlyMap<string, (receipt: Receipt) => void> {
    return handlersByName(this.#invariants.flatMap((one) => [one.receipts, one.onReceive]));
  }

  /** How the cluster stands, in this partition or as a whole. */
  standing(partition: string | null): Proof {
    return this.#standing.proof(partition);
  }

  /** A process of the node starts; `former` says how the one before it ended. */
  started(node: NodeId, former: ProcessEnd | null): void {
    this.#lives.started(node, former);
  }

  diskReplaced(node: NodeId): void {
    for (const invariant of this.#invariants) invariant.diskReplaced?.(node);
  }

  /**
   * A partition whose leader, of those given, holds records that are not committed; null when there
   * is none.
   */
  uncommitted(leaders: Iterable<readonly [partition: string, leader: NodeId]>): string | null {
    for (const [partition, leader] of leaders) {
      const logs = this.logs.find(partition);
      if (logs === undefined) continue;
      // After a loss the committed log may end inside a batch of the leader's: its own mark counts.
      const { end, highWatermark } = logs.replica(leader);
      if (end > Math.max(logs.committed.end, highWatermark)) return partition;
    }
    return null;
  }

  /** Judges what the nodes that run at the end hold; before `conclude`. */
  restsWith(live: readonly LiveNode[], isSettled: boolean, endUs: Micros): void {
    const given: AtRest = { logs: this.logs, copies: this.copies, live, isSettled, endUs };
    checkAtRest(given, this.report);
  }

  /**
   * Judges the finished history; `isLive` says whose logs count at the end, `struckUntil` when the
   * last fault on a node ended.
   */
  conclude(
    history: History,
    isLive: (node: NodeId) => boolean,
    endUs: Micros,
    struckUntil: ReadonlyMap<NodeId, Micros> = new Map(),
    wasStruck: Case['wasStruck'] = () => false,
  ): readonly Violation[] {
    const order = versionOrder(history);
    const deletedBelow = (partition: string) => this.logs.find(partition)?.deletedBelow ?? 0;
    const isCompacted = (partition: string, offset: Offset): boolean => {
      const keys = this.logs.find(partition)?.keys;
      // Who reads what is not committed has seen what a compaction leaves out.
      return keys?.isGone(offset) === true || keys?.isAborted(offset) === true;
    };
    const epochsOf = (partition: string) => this.logs.find(partition)?.epochs ?? 0;
    const isDeleted = (partition: string) => this.logs.incarnations.isDeleted(partition);
    const guarantees = this.#guarantees;
    const clients = { history, order, guarantees, epochsOf, isDeleted, endUs };
    const shown = { groups: this.groups, deposed: this.#deposed, deletedBelow, isCompacted };
    const given: Case = { ...clients, ...shown, shortened: this.logs.shortened, wasStruck };
    for (const check of [...checkers, ...this.#own.checkers]) check(given, this.report);
    checkSurvival(history, this.logs, isLive, endUs, this.report);
    if (isCounted()) putAtRisk(history, this.logs, struckUntil);
    return this.soFar();
  }

  /** What has been found as things happened, where a trial did not come to its end. */
  soFar(): readonly Violation[] {
    return foldConsequences(this.#violations, this.#own.properties);
  }
}

/** All that concern a name are shown it, in their order; each only what its name says. */
function handlersByName<Shown>(
  all: readonly (object | undefined)[],
): ReadonlyMap<string, (shown: Shown) => void> {
  const byName = new Map<string, (shown: Shown) => void>();
  for (const handlers of all) {
    for (const [name, handler] of Object.entries(handlers ?? {})) {
      const others = byName.get(name);
      byName.set(name, (shown) => {
        others?.(shown);
        (handler as (shown: Shown) => void)(shown);
      });
    }
  }
  return byName;
}
