/**
 * All invariants and checkers together. Observations go in as they happen; at the end the history
 * is judged, what is not owed by the configuration is left out, the consequences of a loss or a
 * repetition are folded into it, and what is left are the violations.
 */
import type { Micros, NodeId, Offset } from '../../base/ids.ts';
import { isCounted } from '../../base/mark.ts';
import { secondsToMicros } from '../../base/time.ts';
import type { Observation } from '../../kafka/observation.ts';
import type { ProcessEnd } from '../../sim/machine.ts';
import type { Guarantees } from '../guarantees/guarantees.ts';
import type { History } from '../history/history.ts';
import { Incarnations } from '../history/incarnations.ts';
import { isOwed, type PropertyName, propertyOf } from '../properties/registry.ts';
import { checkAdministration } from './admin.ts';
import { checkAnswers } from './answers.ts';
import { checkContents } from './contents.ts';
import type { Case, Checker, Invariant, OwnJudging, Proof, Report, Violation } from './contract.ts';
import { DeposedLeaders } from './deposed.ts';
import { Dispatch } from './dispatch.ts';
import { foldConsequences } from './fold.ts';
import { assignmentsWatch } from './groups/assignments-watch.ts';
import { checkCloses } from './groups/closes.ts';
import { checkCommits } from './groups/commits.ts';
import { checkDeletions } from './groups/deletions.ts';
import { checkGivenUp } from './groups/given-up.ts';
import { GroupLogs } from './groups/group-logs.ts';
import { checkLoneCommits } from './groups/lone-commits.ts';
import { offsetsWatch } from './groups/offsets-watch.ts';
import { checkOwnership } from './groups/ownership.ts';
import { recordsWatch } from './groups/records-watch.ts';
import { compactionInvariant } from './invariants/compaction.ts';
import { copyingInvariant } from './invariants/copying.ts';
import { eligibleInvariant } from './invariants/eligible.ts';
import { isrInvariant } from './invariants/isr.ts';
import { leadersInvariant } from './invariants/leaders.ts';
import { logsInvariant } from './invariants/logs.ts';
import { recoveryInvariant } from './invariants/recovery.ts';
import { retentionInvariant } from './invariants/retention.ts';
import { syncedInvariant } from './invariants/synced.ts';
import { transactionSteps } from './invariants/transaction-steps.ts';
import { Lives } from './lives.ts';
import { checkLookUps } from './look-ups.ts';
import { checkLosses } from './losses.ts';
import { checkOffsets } from './offsets.ts';
import { checkOrder } from './order.ts';
import { ClusterLogs } from './partition-logs.ts';
import { checkPolls } from './polls.ts';
import { checkProcessing } from './processing.ts';
import { type AtRest, checkAtRest, type LiveNode } from './rest/at-rest.ts';
import { MetadataCopies } from './rest/metadata-copies.ts';
import { checkResults } from './results.ts';
import { Standing } from './standing.ts';
import type { Demand, Receipt, Statement } from './statements/contract.ts';
import { groupStatements } from './statements/of-groups.ts';
import { livesStatements } from './statements/of-lives.ts';
import { partitionStatements } from './statements/of-partitions.ts';
import { producerDemands, producerIdStatements } from './statements/of-producers.ts';
import { controllerStatements } from './statements/of-the-controller.ts';
import { quorumStatements } from './statements/of-the-quorum.ts';
import { transactionStatements } from './statements/of-transactions.ts';
import { voteStatements } from './statements/of-votes.ts';
import { noStorage, type Storage } from './stored/storage.ts';
import { checkSurvival, putAtRisk } from './survival.ts';
import { checkTransactions } from './transactions.ts';
import { versionOrder } from './version-order.ts';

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
