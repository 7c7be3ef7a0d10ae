/** Collects the addresses and file settings that connect real processes to a Kafka trial. */

import { addressOfUrl } from '../../dependencies/registry.ts';
import { brokersOf } from '../../kafka-suite/run/clients.ts';
import { Wiring } from '../../services/commands/wiring.ts';
import type { OwnMachines } from '../../services/context/machines.ts';
import { endpointsOf, routesOf } from '../scenario/addresses.ts';
import type { Experiment } from './experiment.ts';

/**
 * Returns the addresses and file-sharing settings that the trial's real processes need. `nodes` are
 * the machines that run Apache Kafka, if the trial has any.
 */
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
