import { expect, it } from 'vitest';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { whole } from '../../../src/kafka/protocol/frame-writer.ts';
import { encodeUncopied } from '../../../src/kafka/protocol/message.ts';

const answerWith = (topic: string, records: Uint8Array) =>
  encodeUncopied(fetchApi, 12, 1, {
    responses: [
      { topic, partitions: [{ partitionIndex: 0, errorCode: 0, highWatermark: 1, records }] },
    ],
  });

it('the answer to a fetch has its records uncopied, and stays as it is behind the next', () => {
  const records = new Uint8Array(16_384).fill(7);
  const first = answerWith('first', records);
  const before = whole(first);
  answerWith('other', records);
  expect(first).toContain(records);
  expect(whole(first)).toEqual(before);
});
