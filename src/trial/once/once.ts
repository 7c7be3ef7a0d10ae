/** `runOnce` is the only function that runs a Kafka trial's plan. Each call makes one run. */

import { microsToMs } from '../../base/time.ts';
import { finish } from '../../harness/run/execute.ts';
import { Trial } from '../../harness/run/trial.ts';
import { lacksOfServices } from '../../services/checks/works.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { ApacheRunning } from '../phases/apache-running.ts';
import type { KafkaRunning } from '../phases/running.ts';
import type { FinishedTrial, TrialStart } from '../run/experiment.ts';
import type { TrialResult } from '../run/result.ts';
import { type Plan, withAllFaults } from '../scenario/plan.ts';
import { outOfMemory, whyOutOfMemory } from '../services/memory.ts';
import { kafka } from '../system.ts';
import { deniedByTrial } from './denied.ts';
import { KeptTrace } from './kept-trace.ts';
import { foundIn, notChecked } from './not-checked.ts';
import { settingWarnings } from './setting-warnings.ts';

/**
 * Runs the plan once, and returns the finished trial with its findings, including those that no
 * check can see, such as missing host files. Throws InvalidInputError if the plan does not fit the
 * scenario. An exception in a node or client becomes a violation. Any other exception propagates.
 */
export async function runOnce(start: TrialStart): Promise<FinishedTrial> {
  const { scenario, seed, options } = start;
  const kept = options.keepsTrace && { trace: new KeptTrace() };
  const trial = new Trial(kafka, scenario, seed, { ...options, ...kept });
  const { experiment, earlyEnd } = trial.running as KafkaRunning;
  const { services, commands } = experiment;
  const { facts, measured } = await finish(trial).finally(() => {
    for (const dependency of services?.context.dependencies.values() ?? []) dependency.dispose?.();
    return commands?.close();
  });
  if (services?.load.invalid) throw services.load.invalid;
  const { lossSeenAtMs } = earlyEnd ?? {};
  if (lossSeenAtMs !== undefined || experiment.plan.lossSeenAtMs !== undefined) {
    const plan: Plan = {
      ...withAllFaults(trial.plan as Plan),
      ...(lossSeenAtMs && { lossSeenAtMs }),
    };
    trial.amend(plan);
  }
  for (const [service, why] of deniedByTrial(experiment))
    services!.context.findings.lacks.set(service, why);
  const lacks = services &&
    facts.violations?.length && { lacks: lacksOfServices(services.context) };
  const memory = facts.unchecked === outOfMemory && {
    unchecked: await whyOutOfMemory(experiment, options.memory!),
  };
  const added = settingWarnings(experiment, facts);
  const isSkipped = trial.running instanceof ApacheRunning && trial.running.whySkipped !== null;
  return {
    // If this run had all its faults, its reruns get them too.
    start: lossSeenAtMs ? start : { ...start, options: { ...options, endsAtLoss: false } },
    trial,
    experiment,
    facts: { ...facts, ...lacks, ...memory, strain: commands?.strain(trial.times.chaosUs) ?? null },
    measured: {
      ...measured,
      notChecked: notChecked(experiment.scenario, measured.exercised),
      ...foundIn(experiment.scenario),
      ...(added.length > 0 && {
        warnings: [...((measured as TrialResult).warnings ?? []), ...added],
      }),
      ...(lossSeenAtMs && { chaosEndedAt: microsToMs(trial.times.healingUs) }),
      ...(commands?.whyInexact && { inexact: commands.whyInexact }),
      ...(commands?.snapshots?.size && { snapshots: true }),
      ...(scenario.snapshots && { asksForSnapshots: true }),
      ...(commands?.toolchain && { toolchain: commands.toolchain }),
      ...(!abilitiesOf(commands).replays && !isSkipped && { realTime: true }),
    },
  };
}
