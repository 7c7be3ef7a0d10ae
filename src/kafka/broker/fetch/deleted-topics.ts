/**
 * Kafka resolves a topic id to its name when a fetch arrives, and a session keeps that name. So a
 * topic that is deleted later is not an unknown id: the error says what became of its name.
 */
import type { Uuid } from '../../../base/ids.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { FetchResult } from '../../replication/contract.ts';
import type { Access } from '../../security/acl/model.ts';
import type { BrokerContext } from '../context.ts';
import type { SessionTurn } from './fetch-sessions.ts';

/** Call it when the fetch arrives. The function that it returns corrects one result. */
export function resolveTopics(
  { image, config }: BrokerContext,
  { partitions, topicNames = new Map<Uuid, string>() }: SessionTurn,
  access: Access | null,
): (result: FetchResult) => FetchResult {
  for (const { topicId } of partitions) {
    const topic = image.topicsById.get(topicId);
    if (topic !== undefined) topicNames.set(topicId, topic.name);
  }
  const codeOf = (name: string, index: number): number => {
    if (access?.demand('read', 'topic', name) === false) return errorCode.topicAuthorizationFailed;
    const successor = image.topicsByName.get(name)?.partitions[index];
    if (successor === undefined) return errorCode.unknownTopicOrPartition;
    const isHosted = successor.replicas.includes(config.nodeId);
    return isHosted ? errorCode.inconsistentTopicId : errorCode.notLeaderOrFollower;
  };
  return (result) => {
    if (result.errorCode !== errorCode.unknownTopicId) return result;
    const name = topicNames.get(result.topicId);
    return name === undefined ? result : { ...result, errorCode: codeOf(name, result.index) };
  };
}
