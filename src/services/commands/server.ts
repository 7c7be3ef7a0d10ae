/** A `command` with `server` as a dependency. */

import type { Machine } from '../../sim/machine.ts';
import type { RunningDependency } from '../dependency.ts';
import type { ServiceTrial } from '../machines/trial.ts';
import type { Services } from '../services.ts';

const mostFailures = 3;

export async function startServer(
  trial: ServiceTrial,
  services: Services,
  machine: Machine,
  defaultEnv: Readonly<Record<string, string>>,
): Promise<RunningDependency> {
  const { name } = machine;
  const { processes } = trial.history;
  const { program, whyNotReady } = await trial.commands!.add({
    machine,
    name,
    settings: trial.scenario.machines[name]!,
    defaultEnv,
    onOutput: (line) => processes.said(name, line),
  });
  const output = (): string =>
    `Its last output: ${processes.output.get(name)?.slice(-10).join(' | ') ?? 'none'}`;
  let failures = 0;
  trial.arena.supervisor.run(machine, program, (_, reason) => {
    if (reason === 'SIGTERM' || ++failures < mostFailures) return;
    services.context.findings.inconclusive.push(
      `the server ${name} keeps exiting (${reason}). It must stay in the foreground. ${output()}`,
    );
    services.isHopeless = true;
  });
  return {
    program,
    isReady: () => whyNotReady() === null,
    whyNotReady: () => `${whyNotReady()}. ${output()}`,
  };
}
