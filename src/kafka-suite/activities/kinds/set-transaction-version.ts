import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { transactionFeature } from '../../../kafka/metadata/features.ts';
import { activityKind } from '../activity.ts';

const changes = ['upgrade', 'safeDowngrade'] as const;

export const setTransactionVersion = activityKind({
  name: 'set-transaction-version',
  does: 'the admin client sets `transaction.version` to `version`. Clients that connect later use that version, and connected clients keep theirs. `change` is `upgrade` or `safeDowngrade`; a change in the other direction is rejected',
  by: 'administrator',
  fields: { version: z.int().min(0).max(2), change: z.enum(changes).default('upgrade') },
  generate(random, { coordinators }) {
    if (coordinators.length === 0) return null;
    return { version: random.int(3), change: pickOne(changes, random) };
  },
  consequences: ({ change, version }) =>
    change === 'upgrade' ? {} : { transactionVersion: version },
  async run({ change, version }, { admin, perform }) {
    await perform({ kind: 'set-transaction-version', about: { version, change } }, (options) =>
      admin.updateFeature(transactionFeature, version, change, options),
    );
  },
});
