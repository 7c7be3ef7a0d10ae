import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { ClientError } from '../../../kafka/client/errors.ts';
import { offsetsTopic } from '../../../kafka/metadata/internal-topics.ts';
import { activityKind, groupName, topicName } from '../activity.ts';
import type { ConsumerActor } from '../actors.ts';
import { onClient } from '../on-client.ts';

/** A monitor gives a round up soon: the next one is due. */
const timeoutMs = 2_000;

export const watchLag = activityKind({
  name: 'watch-lag',
  does: "a consumer acts as a lag monitor: `times` times, `everyMs` apart, it reads the end offsets of `topic` (ListOffsets, with that `isolation`) and, with `group`, that group's committed offsets (OffsetFetch)",
  by: 'consumer',
  weight: 2,
  fields: {
    topic: topicName,
    group: groupName.optional(),
    times: z.int().min(1).max(1_000).default(50),
    everyMs: z.int().min(1).max(60_000).default(100),
    isolation: z.literal('read_committed').optional(),
  },
  generate(random, { consumers, groups, topics }) {
    if (consumers === 0) return null;
    return {
      ...onClient('c', consumers, random),
      topic: pickOne(topics, random).name,
      ...(groups.length === 0 ? {} : { group: pickOne(groups, random).name }),
      times: 30,
      everyMs: pickOne([10, 100], random),
    };
  },
  consequences: ({ topic, group }) => ({
    needs: topic,
    coordinatedIn: group === undefined ? [] : [offsetsTopic],
  }),
  async run({ topic, group, times, everyMs, isolation }, actor) {
    const untilUs = actor.now() + 1_000 * (times * everyMs + timeoutMs);
    const repeat = async (ask: () => Promise<unknown>): Promise<void> => {
      for (let round = 0; round < times && actor.now() < untilUs; round++) {
        await ask();
        await actor.wait(everyMs);
      }
    };
    await Promise.all([
      actor.perform({ kind: 'watch-lag', about: { topic, times, everyMs } }, () =>
        repeat(() => askForEnds(actor, topic, isolation)),
      ),
      group === undefined ? null : repeat(() => askForCommits(actor, group)),
    ]);
  },
});

/** What leaders answer is checked where they say it; a round that fails is no more than that. */
function askForEnds(
  { admin, partitions }: ConsumerActor,
  topic: string,
  isolation: 'read_committed' | undefined,
): Promise<unknown> {
  const queries = partitions
    .filter((each) => each.topic === topic)
    .map((each) => ({ ...each, at: 'latest' as const }));
  return admin
    .listOffsets(queries, { timeoutMs, ...(isolation && { isolation }) })
    .catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
    });
}

function askForCommits({ client, perform }: ConsumerActor, group: string): Promise<unknown> {
  return perform({ kind: 'read-commits', about: { group } }, async () => {
    const told = await client.groupAdmin().listConsumerGroupOffsets(group, null, { timeoutMs });
    return Object.fromEntries(told.map((one) => [`${one.topic}-${one.partition}`, one.offset]));
  });
}
