/** Starts a real server, such as a database: a machine that has both `command` and `server`. */

import type { Address } from '../../../host/network.ts';
import type { DependencyTrial, RunningDependency } from '../../context/dependency.ts';
import { servingHttp } from '../../effects/http/serving.ts';
import { intercepted } from '../../effects/intercept.ts';
import { observed } from '../../proxy/observed.ts';
import { addMachineWithDisk } from '../file-system.ts';
import type { Services } from '../services.ts';
import type { ServiceTrial } from '../trial.ts';

const mostFailures = 3;

export async function startServer(
  trial: ServiceTrial,
  services: Services,
  own: DependencyTrial,
  defaultEnv: Readonly<Record<string, string>>,
): Promise<RunningDependency> {
  const { name, context } = own;
  const [machine, settings] = [addMachineWithDisk(trial, name), trial.scenario.machines[name]!];
  const { processes } = trial.history;
  const { program, settle, ...command } = await trial.commands!.add({
    machine,
    name,
    settings,
    defaultEnv,
    onOutput: (line) => processes.said(name, line),
  });
  const whyNotReady = (): string | null =>
    command.whyNotReady() ?? command.whyUnhealthy?.() ?? null;
  const output = (): string =>
    `Its last output: ${processes.output.get(name)?.slice(-10).join(' | ') ?? 'none'}`;
  const connect = ({ host }: Address): undefined =>
    void services.connectedServers.add(name).add(host);
  const bare: RunningDependency = {
    program: (host) => program(intercepted(host, [{ connect }])),
    isReady: () => whyNotReady() === null,
    whyNotReady: () => `${whyNotReady()}. ${output()}`,
  };
  const requests = servingHttp(context, name);
  const running: RunningDependency = settings.server!.protocol
    ? await observed(bare, own, settings.server!)
    : { ...bare, program: (host) => bare.program(intercepted(host, [requests])) };
  if (settle) services.onServersReady.push(settle);
  const { effects } = machine.disk;
  let [failures, diskErrors] = [0, 0];
  // A server with `dependsOn` waits until `awaitDependencies` starts it.
  const run = settings.dependsOn?.length ? 'runLater' : 'run';
  if (run === 'runLater') services.waitingServers.add(name);
  trial.faultContext.supervisor[run](machine, running.program, (_, reason) => {
    // Give up on a server that keeps exiting. Exits after a disk error are expected, and not
    // counted.
    const before = diskErrors;
    diskErrors = effects.writesRefused + effects.syncsRefused + effects.readsFailed;
    if (reason === 'SIGTERM' || diskErrors > before || ++failures < mostFailures) return;
    const hint =
      effects.powerLosses > 0 ? 'It has lost power before' : 'It must stay in the foreground';
    own.giveUp(`the server ${name} keeps exiting (${reason}). ${hint}. ${output()}`);
  });
  return running;
}
