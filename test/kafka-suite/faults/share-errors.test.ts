import { expect, it } from 'vitest';
import { shareFetchApi } from '../../../src/kafka/protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../../src/kafka/protocol/apis/79-share-acknowledge.ts';
import { InjectedErrors } from '../../../src/kafka-suite/faults/kafka-errors.ts';
import { failAcknowledgements } from '../../../src/kafka-suite/faults/share-errors.ts';

const acknowledgementBatches = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }];
const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, acknowledgementBatches }));

it.each([
  ['errorCode', shareAcknowledgeApi],
  ['acknowledgeErrorCode', shareFetchApi],
])('sets %s of one partition, and passes only the other acknowledgements on', (field, api) => {
  const seen = [];
  const body = { topics: [{ topicId: 'id', partitions }] };
  const request = {
    api,
    body,
    session: {},
    respondNothing() {},
    disconnect() {},
    guard() {},
    respond: (one) => seen.push(one.responses[0].partitions),
  };
  const handle = (rest) => {
    seen.push(rest.body.topics[0].partitions.filter((one) => one.acknowledgementBatches.length));
    rest.respond({
      responses: [{ topicId: 'id', partitions: [{ partitionIndex: 0, [field]: 0 }] }],
    });
  };
  const fail = (index) =>
    failAcknowledgements(
      { request, handle, host: {} },
      6,
      { topicId: 'id', index },
      new InjectedErrors(),
    );
  expect([fail(2), fail(1)]).toEqual([false, true]);
  expect(seen).toMatchObject([
    [partitions[0]],
    [{ [field]: 0 }, { partitionIndex: 1, [field]: 6 }],
  ]);
});
