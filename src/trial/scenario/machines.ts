/** The machines of a scenario: those of the cluster, and the services beside them. */

import { databasesOf } from '../../dependencies/registry.ts';
import { type ClusterPlan, planCluster } from '../../kafka-suite/config/cluster.ts';
import type { Cast } from '../../kafka-suite/faults/targets/target.ts';
import { Credentials } from '../../kafka-suite/security/credentials.ts';
import {
  dependenciesOf,
  instancesOf,
  isReal,
  ownMachinesOf,
} from '../../services/context/machines.ts';
import type { Warnings } from '../../services/findings/warnings.ts';
import type { Scenario } from './scenario.ts';

export function clusterOf(scenario: Scenario): ClusterPlan {
  const { machines, load = [] } = scenario;
  const own = instancesOf(scenario);
  return planCluster(scenario, {
    own,
    real: new Set([...own].flatMap(([name, all]) => (isReal(machines[name]!) ? all : []))),
    ...(load.length > 0 && { loadTopics: load.flatMap(({ topic }) => topic || []) }),
    databases: new Set(databasesOf(scenario)),
    warmRestartable: new Set(
      Object.keys(machines).filter((name) =>
        machines[name]!.dependency?.faults?.some(({ kind }) => kind === 'warm-restart'),
      ),
    ),
    dependencies: new Set(dependenciesOf(scenario).keys()),
  });
}

/** Who may be hit in a trial of the scenario. */
export function castOf(scenario: Scenario): Cast {
  const partitions = scenario.topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, index) => `${name}-${index}`),
  );
  return { topology: clusterOf(scenario).topology, partitions };
}

/** A machine with a `program` is trusted, as the built-in clients are. */
export function credentialsOf(scenario: Scenario, rejections: Warnings): Credentials {
  const serviceOf = new Map(
    [...ownMachinesOf(scenario)].flatMap(([service, names]) =>
      scenario.machines[service]!.program === undefined ? names.map((one) => [one, service]) : [],
    ),
  );
  return new Credentials(scenario.security, {
    isTrusted: (host) => !serviceOf.has(host),
    rejected(host, what) {
      // Distinct reasons are bounded, because they contain names that the service chooses.
      const detail = rejections.all.length < 20 ? what : 'further reasons';
      rejections.add('rejected-by-broker', serviceOf.get(host)!, `${host} ${what}`, 1, detail);
    },
  });
}
