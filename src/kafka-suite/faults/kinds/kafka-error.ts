import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { errorCode, errorName } from '../../../kafka/protocol/errors.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { ClusterTopology } from '../../model/topology.ts';
import { apiName, wordsByApi } from '../fields.ts';
import { apisWithPartitions, failFetched, failRequest } from '../kafka-errors.ts';
import { kafkaKind } from '../kind.ts';
import { catchRequestsOf } from '../requests.ts';
import { failAcknowledgements, failsAcknowledgements } from '../share-errors.ts';
import { withoutApi } from '../unsupported.ts';

const codes = new Map<string, number>(
  Object.values(errorCode)
    .filter((code) => code !== errorCode.none)
    .map((code) => [errorName(code), code]),
);

/** Errors that a correct service must survive. */
const transient = [
  ['Produce', 'NOT_ENOUGH_REPLICAS'],
  ['Produce', 'NOT_LEADER_OR_FOLLOWER'],
  ['Produce', 'REQUEST_TIMED_OUT'],
  ['OffsetCommit', 'COORDINATOR_LOAD_IN_PROGRESS'],
  ['OffsetCommit', 'NOT_COORDINATOR'],
  ['Heartbeat', 'NOT_COORDINATOR'],
] as const;

export const kafkaError = kafkaKind({
  name: 'kafka-error',
  description:
    'the next `requests` requests of `api` from one of your `machines` fail with `error`, and have no effect. With a `partition` such as `orders-0`, only that partition fails. Of ShareFetch and ShareAcknowledge, only the acknowledgements fail, unless the error is about the share session or access to the group',
  story: 'Kafka requests of % fail with an injected error',
  harm: 'nothing',
  onClients: 'own',
  onRequests: 'fails',
  fields: {
    api: apiName.default('Produce'),
    error: z
      .string()
      .refine(
        (name) => codes.has(name),
        'expected the name of a Kafka error, such as NOT_ENOUGH_REPLICAS',
      )
      .default('REQUEST_TIMED_OUT'),
    partition: z.string().max(260).optional(),
    requests: z.int().min(1).max(1_000).default(1),
  },
  generate(random) {
    const [api, error] = pickOne(transient, random);
    return { api, error, requests: 1 + random.int(pickOne([1, 3, 10], random)) };
  },
  unsupported(fault, machine, topology) {
    if (machine.role !== 'service' || (topology as ClusterTopology).dependencies?.has(machine.name))
      return `${machine.name} is not a service: target the one that sends the requests`;
    const hasPartitions =
      apisWithPartitions.includes(fault.api) ||
      failsAcknowledgements(fault.api, codes.get(fault.error)!);
    if (fault.partition !== undefined && !hasPartitions)
      return `remove partition, or set api to one of ${apisWithPartitions.join(', ')}`;
    return withoutApi(fault, machine);
  },
  inject({ fault: { api, error, partition, requests }, machine, context }) {
    const code = codes.get(error)!;
    const fail = failsAcknowledgements(api, code) ? failAcknowledgements : failRequest;
    let failed = 0;
    let isActive = true;
    const claim = (): boolean => isActive && failed < requests && ++failed > 0;
    const release = catchRequestsOf(machine.name, context, (arrival) => {
      if (arrival.request.api.name !== api || failed === requests) return false;
      if (partition === undefined) return fail(arrival, code, null, context.content) && claim();
      const topicId = context.view.partitions.get(partition)?.topicId;
      if (topicId === undefined) return false;
      const topic = topicOf(partition);
      const chosen = { topic, topicId, index: Number(partition.slice(topic.length + 1)) };
      if (api !== 'Fetch') return fail(arrival, code, chosen, context.content) && claim();
      failFetched(arrival, code, chosen, claim);
      return true;
    });
    return {
      end() {
        isActive = false;
        release();
      },
      effect: () => ({ [api]: failed }),
    };
  },
  messages: wordsByApi((api) => `failed % ${api} requests`),
});
