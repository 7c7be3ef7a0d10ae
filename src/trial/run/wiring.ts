/** What real processes add to a Kafka trial. */

import { addressOfUrl } from '../../dependencies/registry.ts';
import type { FaultRules } from '../../harness/faults/rules.ts';
import { brokersOf } from '../../kafka-suite/run/clients.ts';
import { Wiring } from '../../services/commands/wiring.ts';
import type { OwnMachines } from '../../services/context/machines.ts';
import type { TraceEntry, TraceSink } from '../../sim/trace.ts';
import { endpointsOf, routesOf } from '../scenario/addresses.ts';
import type { Experiment } from './experiment.ts';

/** `nodes` are the machines of a real cluster. */
export function wiringOf(experiment: Experiment, nodes: OwnMachines = {}): Wiring {
  const { scenario } = experiment;
  return new Wiring({
    machines: { ...nodes, ...scenario.machines },
    brokers: brokersOf(experiment).map(({ address }) => address),
    routes: routesOf(scenario),
    endpoints: [...endpointsOf(scenario).values()].flat().map(({ name }) => addressOfUrl(name)),
    learnsAddresses: Boolean(experiment.services?.context.router.fallback),
    sharesFiles: scenario.sharedFiles === true,
    usesHostPath: scenario.hostPath === true,
    loaded: scenario.load.flatMap(({ http }) => (http === undefined ? [] : addressOfUrl(http))),
  });
}

const onDisk = /-disk$|-sync$|^(read-error|wipe|slow-start|failed-directory)$/;

/** A fault of the clock or the disk of a process in real time is reported as without effect. */
export const withHostDevices = (rules: FaultRules, { commands }: Experiment): FaultRules => ({
  ...rules,
  place(fault, machines) {
    const kind = fault.kind;
    const device = kind.startsWith('clock-') ? 'clock' : onDisk.test(kind) && 'disk';
    if (!device || !machines.some((one) => one in commands!.machines))
      return rules.place(fault, machines);
    const reason = `in real time, it has the host's ${device}`;
    return { counted: [], injected: [], affected: [], reason };
  },
});

const mostEntries = 500_000;

/** A failure cannot be replayed for its trace, so the trial keeps one, without kernel events. */
export class KeptTrace implements TraceSink {
  readonly entries: TraceEntry[] = [];

  write(entry: TraceEntry): void {
    const { is } = entry.fact;
    if (is !== 'event' && is !== 'disk' && this.entries.length < mostEntries)
      this.entries.push(entry);
  }
}
