/** Runs a scenario without faults, with source lines and the output of its machines. */

import { portablePath } from '../../base/paths.ts';
import { withImages } from '../../processes/images/with-images.ts';
import { realServers } from '../../processes/lock-step/servers.ts';
import type { TraceEntry } from '../../sim/trace.ts';
import { withRealProcesses } from '../../sweep/processes.ts';
import { hasProcesses } from '../../sweep/systems.ts';
import { guarded } from '../../sweep/trial/guard.ts';
import type { Watch } from '../../sweep/trial/timed-trial.ts';
import { withoutOwnChecks } from '../../trial/controls/control.ts';
import { smallOf } from '../../trial/generate/cover.ts';
import { planOfSeed } from '../../trial/generate/plan.ts';
import { KeptTrace } from '../../trial/once/kept-trace.ts';
import { runOnce } from '../../trial/once/once.ts';
import type { FinishedTrial, KafkaOptions } from '../../trial/run/experiment.ts';
import type { Scenario } from '../../trial/scenario/scenario.ts';
import { usualAddress, withKnownAddress } from '../../trial/steps/usual-address.ts';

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
  const log: CalmTrial['log'][number][] = [];
  const write = ({ fact, machine, time: atUs }: TraceEntry): void => {
    if (fact.is === 'log' && machine && log.length < mostLines)
      log.push({ atUs, machine, text: fact.message });
  };
  const plain: KafkaOptions = {
    plan: { ...planOfSeed(scenario, '1'), faults: [] },
    watch,
    callSites: true,
    brokerChecks: false,
    servers: realServers,
    sourceRoot: portablePath(process.cwd()),
  };
  const own = hasProcesses(scenario) ? withRealProcesses(plain, scenario) : plain;
  // In real time, a second run may take the place of the first.
  const keepsTrace = own.engine?.can.replays === false;
  const start = { scenario, seed: '1', options: { ...own, keepsTrace, trace: { write } } };
  const run = async (): Promise<CalmTrial> => {
    const done = await usualAddress(await runOnce(withKnownAddress(start)));
    const { trace } = done.trial.options;
    if (trace instanceof KeptTrace) trace.copyTo({ write });
    return { ...done, log };
  };
  return guarded(run, own.engine?.guard());
}
