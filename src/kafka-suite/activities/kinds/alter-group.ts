import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { activityKind, groupName } from '../activity.ts';

/** Those that do their work in a consumer group. */
const choices: Readonly<Record<string, readonly (string | null)[]>> = {
  'consumer.heartbeat.interval.ms': ['5000', '7000', null],
  'consumer.session.timeout.ms': ['45000', '50000', null],
};

export const alterGroup = activityKind({
  name: 'alter-group',
  does: 'the admin client sets `configs` on the KIP-848 consumer group `group`. A null value deletes the setting',
  by: 'administrator',
  ofGroups: true,
  fields: { group: groupName, configs: z.record(z.string(), z.string().nullable()) },
  generate(random, { groups }) {
    if (groups.length === 0) return null;
    const config = pickOne(Object.keys(choices), random);
    const value = pickOne(choices[config]!, random);
    return { group: pickOne(groups, random).name, configs: { [config]: value } };
  },
  consequences: ({ group, configs }) => ({ configuresGroup: { group, configs } }),
  async run({ group, configs }, { admin, perform }) {
    await perform({ kind: 'alter-group', about: { group, configs } }, (options) =>
      admin.alterConfigs({ type: 'group', name: group }, configs, options),
    );
  },
});
