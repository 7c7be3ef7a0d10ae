/** All checks. Their order decides which violation of a trial comes first, and so its id. */

import type { Check } from '../../harness/check/check.ts';
import type { ClusterModel } from '../model/cluster-model.ts';
import type { KafkaEvents } from '../model/events.ts';
import { versionOrder } from '../model/version-order.ts';
import * as admin from './admin/checks.ts';
import type { Case, OwnChecks } from './contract.ts';
import * as controller from './controller/checks.ts';
import type { CheckContext, CheckDefinition } from './definition.ts';
import { checker, invariant } from './definition.ts';
import * as delivery from './delivery/checks.ts';
import * as groups from './groups/checks.ts';
import * as liveness from './liveness/checks.ts';
import * as quorum from './quorum/checks.ts';
import * as replication from './replication/checks.ts';
import * as storage from './storage/checks.ts';
import * as transactions from './transactions/checks.ts';

const invariants: readonly CheckDefinition[] = [
  groups.records,
  groups.offsets,
  groups.assignments,
  groups.sessions,
  groups.committers,
  groups.fencing,
  groups.generations,
  groups.rebalances,
  groups.administration,
  groups.fetchedOffsets,
  replication.leaders,
  replication.logs,
  storage.retention,
  storage.deletedRecords,
  replication.copying,
  replication.eligible,
  replication.isr,
  storage.recovery,
  storage.compaction,
  storage.synced,
  transactions.steps,
  replication.responses,
  controller.epochs,
  controller.decisions,
  delivery.producers,
  groups.responses,
  transactions.responses,
  transactions.protocol,
  transactions.visibility,
  transactions.offsets,
  transactions.markers,
  transactions.producers,
  quorum.leadership,
  quorum.votes,
  replication.isrTiming,
  liveness.waiting,
  delivery.sequences,
  delivery.expiry,
  replication.epochs,
  groups.stored,
  groups.reconciliation,
  groups.rejoins,
  quorum.snapshots,
  quorum.voterChanges,
  replication.throttles,
  controller.rules,
  controller.claims,
  controller.lifecycle,
  quorum.responses,
  admin.forwarding,
  transactions.outcomes,
];

/** The invariants that run even without `brokerChecks`. */
const essential: readonly CheckDefinition[] = [
  // What clients see.
  groups.offsets,
  groups.assignments,
  groups.committers,
  groups.fetchedOffsets,
  delivery.producers,
  // These also maintain the model of the committed log, which flows read.
  replication.logs,
  storage.retention,
  storage.recovery,
  storage.compaction,
];

const checkers: readonly CheckDefinition[] = [
  controller.atRest,
  admin.changes,
  liveness.sends,
  groups.closes,
  groups.commits,
  groups.loneCommits,
  groups.givenUp,
  delivery.contents,
  groups.deletions,
  admin.lookUps,
  delivery.losses,
  delivery.offsets,
  delivery.order,
  groups.ownership,
  groups.reading,
  groups.zombies,
  groups.members,
  delivery.polls,
  groups.processing,
  transactions.results,
  transactions.isolation,
  groups.memberProtocol,
  quorum.bounded,
];

/**
 * `custom`: the scenario's own checks. `timing`: those that depend on when the trial became calm.
 * Without a cluster, only the custom checks run.
 */
export function createChecks(
  context: CheckContext,
  custom: OwnChecks,
  timing: readonly CheckDefinition[],
  checksBrokers = true,
): Check<KafkaEvents>[] {
  const { properties } = custom;
  const builtIn = (all: readonly CheckDefinition[]): readonly CheckDefinition[] =>
    context.voters.length === 0 ? [] : all;
  return [
    ...builtIn(invariants).filter((one) => checksBrokers || essential.includes(one)),
    ...custom.invariants.map((create, at) =>
      invariant(`checks.invariants.${at}`, properties, ({ report }) => create(report)),
    ),
    ...builtIn(checkers),
    ...custom.checkers.map((check, at) => checker(`checks.checkers.${at}`, properties, check)),
    ...builtIn([...timing, delivery.survival]),
  ].flatMap((define) =>
    define(context).map((one) => ({ ...one, isNeeded: essential.includes(define) })),
  );
}

/** What a checker gets when a trial ends. */
export function caseOf(
  { logs, groups, deposed, served, deposedResponses, markers }: ClusterModel,
  trial: Pick<Case, 'history' | 'guarantees' | 'endUs' | 'wasAffected'>,
): Case {
  return {
    ...trial,
    groups,
    deposed,
    served,
    deposedResponses,
    markers,
    order: versionOrder(trial.history),
    shortened: logs.shortened,
    deletedBelow: (partition, atUs = Infinity) => logs.find(partition)?.deletedBelowAt(atUs) ?? 0,
    epochsOf: (partition) => logs.find(partition)?.epochs ?? 0,
    isDeleted: (partition, atUs) => logs.incarnations.isDeleted(partition, atUs),
    isCompacted(partition, offset, atUs) {
      const keys = logs.find(partition)?.keys;
      // A read_uncommitted consumer has seen aborted records, which compaction removes.
      return keys?.isGone(offset, atUs) === true || keys?.isAborted(offset) === true;
    },
  };
}
