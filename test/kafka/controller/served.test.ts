import { expect, it } from 'vitest';
import { alterConfigsApi } from '../../../src/kafka/protocol/apis/33-alter-configs.ts';
import { createPartitionsApi } from '../../../src/kafka/protocol/apis/37-create-partitions.ts';
import { electLeadersApi } from '../../../src/kafka/protocol/apis/43-elect-leaders.ts';
import { incrementalAlterConfigsApi } from '../../../src/kafka/protocol/apis/44-incremental-alter-configs.ts';
import { alterPartitionReassignmentsApi } from '../../../src/kafka/protocol/apis/45-alter-partition-reassignments.ts';
import { alterPartitionApi } from '../../../src/kafka/protocol/apis/56-alter-partition.ts';
import { updateFeaturesApi } from '../../../src/kafka/protocol/apis/57-update-features.ts';
import { unregisterBrokerApi } from '../../../src/kafka/protocol/apis/64-unregister-broker.ts';
import { allocateProducerIdsApi } from '../../../src/kafka/protocol/apis/67-allocate-producer-ids.ts';
import { assignReplicasToDirsApi } from '../../../src/kafka/protocol/apis/73-assign-replicas-to-dirs.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { Api, RequestOf } from '../../../src/kafka/protocol/schema.ts';
import { FakeNode } from './fake-node.ts';

/** `answer` is the shape of the response around a code; `decided`, the code of an empty cluster. */
function served<A extends Api>(
  api: A,
  body: RequestOf<A>,
  decided: number,
  answer: (error: object) => object,
) {
  it(`${api.name} is decided by the active controller, and refused by any other`, () => {
    const node = new FakeNode();
    const refused = { throttleTimeMs: 0, ...answer({ errorCode: errorCode.notController }) };
    expect(node.call(api, body).response).toMatchObject(refused);
    const { response } = node.lead().commit().call(api, body);
    expect(response).toMatchObject(answer({ errorCode: decided }));
  });
}

const { none, staleBrokerEpoch: stale, unknownTopicOrPartition: unknown } = errorCode;
const broker = { brokerId: 1, brokerEpoch: 1 };
const timed = { timeoutMs: 1, validateOnly: false };
const resource = { resourceType: 2, resourceName: 'orders' };
const configs = { resources: [{ ...resource, configs: [] }], validateOnly: false };
const ofResource = (error: object) => ({ responses: [{ ...resource, ...error }] });
const whole = (rest: object) => (error: object) => ({ ...rest, ...error });

served(alterPartitionApi, { ...broker, topics: [] }, stale, whole({ topics: [] }));
served(assignReplicasToDirsApi, { ...broker, directories: [] }, stale, whole({ directories: [] }));
served(allocateProducerIdsApi, broker, stale, whole({ producerIdStart: 0, producerIdLen: 0 }));
served(unregisterBrokerApi, broker, errorCode.brokerIdNotRegistered, whole({}));
served(updateFeaturesApi, { ...timed, featureUpdates: [] }, none, whole({ results: [] }));
served(electLeadersApi, { ...timed, electionType: 0, topicPartitions: null }, none, whole({}));
served(alterConfigsApi, configs, unknown, ofResource);
served(incrementalAlterConfigsApi, configs, unknown, ofResource);
served(
  alterPartitionReassignmentsApi,
  { ...timed, allowReplicationFactorChange: true, topics: [] },
  none,
  whole({ responses: [] }),
);
served(
  createPartitionsApi,
  { ...timed, topics: [{ name: 'orders', count: 2, assignments: null }] },
  unknown,
  (error) => ({ results: [{ name: 'orders', ...error }] }),
);
