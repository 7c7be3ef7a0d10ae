/** Creates a topic and says so to the clients, where it may have worked. */
import type { ClientError } from '../../kafka/client/errors.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { AdministratorActor } from './actors.ts';
import type { StageTopic } from './stage.ts';

/** A deleted topic waits for brokers to register. Without it, a trial may have nothing to check. */
const mostRetries = 20;

export async function create(
  wanted: Omit<StageTopic, 'name'> & { readonly topic: string },
  kind: string,
  doneBefore: readonly number[],
  { admin, directory, perform, wait }: AdministratorActor,
): Promise<boolean> {
  const { topic, partitions, replicationFactor, configs } = wanted;
  const made = await perform(
    {
      kind,
      about: { topic, partitions, replicationFactor, configs },
      change: { does: 'create', topic, partitions, configs },
      doneBefore,
    },
    async (options) => {
      for (let left = kind === 'recreate-topic' ? mostRetries : 0; ; left--) {
        try {
          return await admin.createTopics(
            [{ name: topic, partitions, replicationFactor, configs }],
            options,
          );
        } catch (error) {
          if (left === 0 || (error as ClientError).code !== errorCode.invalidReplicationFactor)
            throw error;
          await wait(1_000);
        }
      }
    },
  );
  if (made) directory.note(topic, partitions);
  return made;
}
