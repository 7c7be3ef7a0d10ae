/** Applies the scenario's `groupConfigs`, as an operator would before the services are deployed. */

import { secondsToMicros } from '../../base/time.ts';
import { Inconclusive } from '../../harness/system.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import { groupConfig } from '../../kafka/metadata/group-configs.ts';
import type { KafkaContext } from '../../kafka-services/context.ts';
import type { Experiment } from '../run/experiment.ts';

const setWithinUs = secondsToMicros(60);
/** The other brokers learn of a change from the metadata log. */
const spreadsWithinUs = secondsToMicros(1);

export async function configureGroups(experiment: Experiment): Promise<void> {
  const { scenario, world, cluster } = experiment;
  const groups = Object.entries(scenario.groupConfigs ?? {});
  if (groups.length === 0) return;
  let problem: string | null | undefined;
  // No machine of a scenario can have an underscore in its name.
  world.addMachine('group_admin').start((host) => {
    const client = new KafkaClient({ host, clientId: 'admin', bootstrap: cluster.bootstrap });
    const end = (error: string | null): void => {
      problem = error;
      client.close();
      host.exit(0, 'done');
    };
    const changes = groups.map(([name, configs]) =>
      client.admin().alterConfigs({ type: 'group', name }, configs),
    );
    Promise.all(changes).then(
      () => end(null),
      (error: Error) => end(error.message),
    );
    return { stop: () => host.exit(0, 'asked to stop') };
  });
  await experiment.runWhile(() => problem === undefined, world.now + setWithinUs);
  if (problem !== null)
    throw new Inconclusive(`groupConfigs was not set: ${problem ?? 'no response'}`);
  await experiment.runUntil(world.now + spreadsWithinUs);
}

export function noteUnusedConfigs({ scenario }: Experiment, context: KafkaContext): void {
  const { observer, findings } = context;
  for (const [group, configs] of Object.entries(scenario.groupConfigs ?? {})) {
    const members = observer.processes.all.flatMap(({ groups }) => groups.get(group) ?? []);
    for (const name of Object.keys(configs)) {
      const [type] = name.split('.');
      const isJoined = members.some(({ isShared }) => type === (isShared ? 'share' : 'consumer'));
      const field = `groupConfigs.${group}`;
      const idle = groupConfig(name)?.idle;
      if (!isJoined)
        findings.inconclusive.push(
          `${field}: ${name} had no effect, because no service joined a ${type} group of that name. Correct the name, or remove the setting`,
        );
      else if (idle)
        findings.warnings.add(
          'setting-without-effect',
          field,
          `${name} had no effect: ${idle}`,
          1,
          name,
        );
    }
  }
}
