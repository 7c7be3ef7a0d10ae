import { pickOne } from '../../../base/pick.ts';
import { shutDown, shutDownWords } from '../../../harness/faults/controls/shut-down.ts';
import { isNode } from '../../../harness/faults/topology.ts';
import type { RandomStream } from '../../../host/random.ts';
import { changeableSchema, type SettingsOverrides } from '../../config/settings.ts';
import { kafkaKind } from '../kind.ts';

/**
 * What is generated: settings that promise nothing, and that no other setting has to go with. Fetch
 * sizes are not among them: a small one on a slow network replicates more slowly than producers
 * send, and no replica that is behind would catch up.
 */
const choices: Required<
  Pick<
    { [Name in keyof SettingsOverrides]: readonly NonNullable<SettingsOverrides[Name]>[] },
    | 'replicaFetchBackoffMs'
    | 'replicaHighWatermarkCheckpointIntervalMs'
    | 'leaderImbalanceCheckIntervalSeconds'
    | 'controllerQuorumAppendLingerMs'
    | 'maxIncrementalFetchSessionCacheSlots'
  >
> = {
  replicaFetchBackoffMs: [10, 100, 1_000],
  replicaHighWatermarkCheckpointIntervalMs: [100, 1_000, 5_000],
  leaderImbalanceCheckIntervalSeconds: [1, 10, 300],
  controllerQuorumAppendLingerMs: [0, 25, 100],
  maxIncrementalFetchSessionCacheSlots: [0, 1, 1_000],
};
const names = Object.keys(choices) as (keyof typeof choices)[];
const mostChanged = 3;

export const reconfigure = kafkaKind({
  name: 'reconfigure',
  description:
    "restarts a node cleanly with `settings` overriding the scenario's. They apply until the next `reconfigure`",
  story: '% restarts|restart with different settings',
  harm: 'ends-process',
  fields: { settings: changeableSchema.prefault({}) },
  generate: (random) => ({ settings: generateSettings(random) }),
  unsupported: (_, machine) =>
    isNode(machine) ? null : `${machine.name} has no broker settings: use restart`,
  inject({ fault: { settings }, machine, context }) {
    const down = shutDown(machine, context);
    context.reconfigure(machine, settings);
    return down;
  },
  messages: shutDownWords,
});

function generateSettings(random: RandomStream): SettingsOverrides {
  const changed = Array.from({ length: 1 + random.int(mostChanged) }, () => pickOne(names, random));
  return Object.fromEntries(changed.map((name) => [name, pickOne<number>(choices[name], random)]));
}
