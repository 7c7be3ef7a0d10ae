/** Runs a scenario without faults, with source lines and the output of its machines. */

import { portablePath } from '../../base/paths.ts';
import { withImages } from '../../processes/images/with-images.ts';
import { realServers } from '../../processes/lock-step/servers.ts';
import { SimRandom } from '../../sim/random.ts';
import type { TraceEntry } from '../../sim/trace.ts';
import { runWithProcesses } from '../../sweep/processes.ts';
import { hasProcesses } from '../../sweep/systems.ts';
import { guarded, type Watch } from '../../sweep/trial/timed-trial.ts';
import { withoutOwnChecks } from '../../trial/controls/control.ts';
import { smallOf } from '../../trial/generate/cover.ts';
import { generatePlan } from '../../trial/generate/plan.ts';
import type { FinishedTrial, KafkaOptions } from '../../trial/run/experiment.ts';
import { runOnce } from '../../trial/run/outcome.ts';
import { KeptTrace } from '../../trial/run/wiring.ts';
import type { Scenario } from '../../trial/scenario/scenario.ts';

export interface CalmTrial extends FinishedTrial {
  readonly log: readonly {
    readonly atUs: number;
    readonly machine: string;
    readonly text: string;
  }[];
}

/** A trial waits twice for this long, which outlasts the usual interval of an outbox relay. */
const calmMs = 5_500;
const mostLines = 10_000;

export function calmTrial(given: Scenario, watch: Watch): Promise<CalmTrial> {
  const { plan: _, breaks: __, ...small } = smallOf(withImages(given));
  const scenario: Scenario = {
    ...small,
    ...withoutOwnChecks(given),
    faults: { ...given.faults, script: [], random: undefined, service: undefined },
    phases: { ...given.phases, warmUpMs: 0, chaosMs: 0, calmMs },
  };
  const plan = generatePlan(scenario, '1', new SimRandom(`${scenario.name}/1`, 'plan/'));
  const run = async (options: KafkaOptions): Promise<CalmTrial> => {
    const log: CalmTrial['log'][number][] = [];
    const write = ({ fact, machine, time: atUs }: TraceEntry): void => {
      if (fact.is === 'log' && machine && log.length < mostLines)
        log.push({ atUs, machine, text: fact.message });
    };
    const done = await runOnce(scenario, '1', { ...options, trace: { write } });
    const { trace } = done.trial.options;
    if (trace instanceof KeptTrace) trace.entries.forEach(write);
    return { ...done, log };
  };
  const options: KafkaOptions = {
    plan: { ...plan, faults: [] },
    watch,
    callSites: true,
    brokerChecks: false,
    servers: realServers,
    sourceRoot: portablePath(process.cwd()),
  };
  return hasProcesses(scenario)
    ? runWithProcesses(scenario, options, run)
    : guarded(() => run(options));
}
