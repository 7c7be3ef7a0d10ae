import { activityKind } from '../activity.ts';
import { onClient } from '../on-client.ts';

export const newProducer = activityKind({
  name: 'new-producer',
  does: 'a producer flushes and closes. A new producer with a new producer id replaces it immediately',
  by: 'producer',
  fields: {},
  generate: (random, { producers }) => onClient('p', producers, random),
  async run(_, actor) {
    await actor.perform({ kind: 'new-producer', about: {} }, async () => actor.renew());
  },
});
