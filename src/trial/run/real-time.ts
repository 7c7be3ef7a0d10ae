/** What real processes add to a Kafka trial. */

import { addressOfUrl } from '../../dependencies/registry.ts';
import type { FaultRules } from '../../harness/faults/rules.ts';
import { currentName } from '../../kafka-suite/faults/aliases.ts';
import { brokersOf } from '../../kafka-suite/run/clients.ts';
import { type Warning, Warnings } from '../../services/checks/warnings.ts';
import { Wiring } from '../../services/commands/wiring.ts';
import type { OwnMachines } from '../../services/machines/schema.ts';
import type { TraceEntry, TraceSink } from '../../sim/trace.ts';
import { endpointsOf, routesOf } from '../scenario/addresses.ts';
import type { Experiment, FinishedTrial } from './experiment.ts';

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
    const kind = currentName(fault.kind);
    const device = kind.startsWith('clock-') ? 'clock' : onDisk.test(kind) && 'disk';
    if (!device || !machines.some((one) => one in commands!.machines))
      return rules.place(fault, machines);
    const reason = `in real time, it has the host's ${device}`;
    return { counted: [], injected: [], affected: [], reason };
  },
});

/** The warnings of a trial in real time, if it has a `startDate`. */
export function startDateIgnored({ experiment, measured }: FinishedTrial): {
  warnings?: Warning[];
} {
  if (experiment.scenario.startDate === undefined) return {};
  const ignored = new Warnings();
  const message = `startDate has no effect: the trial ran in real time on the host's date, because ${measured.inexact}`;
  ignored.add('setting-without-effect', 'startDate', message);
  return { warnings: [...ignored.all, ...(measured.warnings ?? [])] };
}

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
