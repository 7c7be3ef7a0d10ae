/** The trials of one fault under one configuration, and what each shows about a guarantee. */

import { nodeSettings } from '../kafka-suite/config/settings.ts';
import { SimRandom } from '../sim/random.ts';
import type { FaultInput } from '../trial/faults/registry.ts';
import type { TrialResult } from '../trial/run/result.ts';
import { type Plan, planSchema } from '../trial/scenario/plan.ts';
import { type AuditedFault, auditedFaults } from './faults.ts';
import {
  failoverBoundMs,
  findingOf,
  type Guarantee,
  guarantees,
  isConfirmed,
} from './guarantees.ts';
import type { AuditJob } from './runner.ts';
import { groupName, type Model, scenarioName } from './settings/model.ts';
import type { Situation } from './situations.ts';

const hourMs = 3_600_000;

export interface PlannedTrial extends AuditJob {
  readonly situation: Situation;
}

/**
 * One trial of each situation in each round. The trials of a round share a seed, and so a replica
 * placement: one of the racks that fail in turn holds the leader.
 */
export function planTrials(model: Model, fault: AuditedFault, rounds: number): PlannedTrial[] {
  return Array.from({ length: rounds }, (_, round) => String(round + 1)).flatMap((seed) =>
    fault.situations.flatMap((situation) => {
      if (situation.appliesTo?.(model) === false) return [];
      const random = new SimRandom(seed, streamOf(fault, situation)).stream('faults');
      const script = situation.script(model, random);
      const withinMs = failoverBoundMs(model);
      const promise = { promise: 'availability', of: 'produce', withinMs } as const;
      const scenario = {
        name: scenarioName,
        description: `From ordeal audit: ${situation.description}.`,
        promises: situation.subjects.includes('availability') ? [promise] : [],
      };
      return { situation, scenario, plan: planOf(model, seed, script) };
    }),
  );
}

function streamOf(fault: AuditedFault, situation: Situation): string {
  const other = auditedFaults.find(({ id }) => id === situation.sameAs);
  const { description } = situation;
  const index = other
    ? other.situations.findIndex((one) => one.description === description)
    : fault.situations.indexOf(situation);
  return `${(other ?? fault).id}/${index}/`;
}

function planOf(model: Model, seed: string, script: readonly FaultInput[]): Plan {
  const { cluster } = model.configuration;
  const { commitEveryMs, sessionTimeoutMs } = model.configuration.workload.groups![0]!;
  const { groupInitialRebalanceDelayMs } = nodeSettings(cluster.settings);
  // A trigger may have to wait for the next commit.
  const endMs = commitEveryMs + Math.max(...script.map((one) => (one.atMs ?? 0) + one.durationMs));
  // A skipped record or a lost offset shows only when the partition gets a new owner.
  const handover = {
    kind: 'restart',
    target: `every member of ${groupName}`,
    atMs: endMs,
    durationMs: 500,
  };
  const phases = {
    // The group has committed once before the first fault.
    warmUpMs: Math.min(hourMs, 4_000 + 2 * groupInitialRebalanceDelayMs + commitEveryMs),
    chaosMs: endMs + 1_000,
    healWithinMs: Math.min(hourMs, failoverBoundMs(model) + 2 * sessionTimeoutMs),
    calmMs: 2_000,
  };
  const faults = [...script, handover];
  const workload = workloadOf(model, script[0]!);
  return planSchema.parse({
    scenario: scenarioName,
    seed,
    ...model.configuration,
    workload,
    phases,
    faults,
  });
}

/**
 * `commits: 'before'` stands for librdkafka's early commits, which lose records only if the consumer
 * dies. Elsewhere it would mislead: that application also drops the records of a failed commit.
 */
function workloadOf({ configuration: { workload } }: Model, own: FaultInput): Plan['workload'] {
  const group = workload.groups![0]!;
  const killsConsumer = own.kind === 'crash' && own.target === 'trigger client';
  if (group.commits !== 'before' || killsConsumer) return workload;
  return { ...workload, groups: [{ ...group, commits: 'auto' }] };
}

export const jobOf = ({ scenario, plan }: AuditJob): AuditJob => ({ scenario, plan });

/** Whether the column's own fault, the first of the plan, had an effect. */
export const tookEffect = ({ faults }: TrialResult): boolean =>
  faults.some((fault) => fault.id === 0 && fault.tookEffect);

/** Why the trial cannot vouch for any guarantee; null if it can. */
export function whyUnusable(result: TrialResult): string | null {
  if (result.reason !== null) return result.reason;
  // A loss violates the cluster's internal invariants too. Without a loss, a violation is unexplained.
  const isExplained = guarantees.some((guarantee) => findingOf(result, guarantee) !== null);
  const [violation] = isExplained ? [] : result.violations;
  return violation === undefined ? null : `it violated ${violation.property}`;
}

export type Evidence = 'breaks' | 'held' | 'none';

export function evidenceOf(
  { situation }: PlannedTrial,
  result: TrialResult,
  guarantee: Guarantee,
): Evidence {
  if (findingOf(result, guarantee) !== null) return 'breaks';
  const isTested = situation.subjects.includes(guarantee.subject) && tookEffect(result);
  return isTested && whyUnusable(result) === null && isConfirmed(result, guarantee)
    ? 'held'
    : 'none';
}
