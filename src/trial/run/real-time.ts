/** What real processes add to a Kafka trial. */

import { addressOfUrl } from '../../dependencies/registry.ts';
import { brokersOf } from '../../kafka-suite/run/clients.ts';
import { Wiring } from '../../services/commands/wiring.ts';
import type { OwnMachines } from '../../services/machines/schema.ts';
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
    loaded: scenario.load.flatMap(({ http }) => (http === undefined ? [] : addressOfUrl(http))),
  });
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
