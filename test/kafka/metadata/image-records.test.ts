import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { emptyDelta, MetadataImage } from '../../../src/kafka/metadata/image.ts';
import { noteDifference } from '../../../src/kafka/metadata/image-difference.ts';
import { imageRecords, recordTypes } from '../../../src/kafka/metadata/image-records.ts';
import {
  decodeRecord,
  encodeRecord,
  type MetadataRecord,
} from '../../../src/kafka/metadata/records.ts';
import { cases } from '../../seed.ts';
import { metadataLog } from './arbitrary-log.ts';

function imageOf(log: readonly MetadataRecord[]): MetadataImage {
  const image = new MetadataImage();
  for (const [offset, record] of log.entries()) image.apply(record, offset);
  image.advanceTo(log.length - 1, 7);
  return image;
}

function throughSnapshot(image: MetadataImage): MetadataImage {
  const records = imageRecords(image).map((record) => decodeRecord(encodeRecord(record)));
  return MetadataImage.fromRecords(records, image.appliedOffset, image.appliedEpoch);
}

/** These say how the image came about, and not what it contains. */
const history = ['registrationOffset', 'aclChanges'];

/** Every field and getter, recursively, so that a new part of the image is compared too. */
function contents(value: unknown): unknown {
  if (value instanceof Uint8Array || typeof value !== 'object' || value === null) return value;
  if (value instanceof Map) {
    // A map that has become empty stands for nothing.
    const entries = [...value].filter(([, one]) => !(one instanceof Map && one.size === 0));
    return new Map(entries.map(([key, one]) => [key, contents(one)]));
  }
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)].map(contents);
  const getters = Object.entries(Object.getOwnPropertyDescriptors(Object.getPrototypeOf(value)))
    .filter(([name, { get }]) => get !== undefined && name !== '__proto__')
    .map(([name]) => name);
  const names = [...Object.keys(value), ...getters].filter((name) => !history.includes(name));
  return Object.fromEntries(names.map((name) => [name, contents(Reflect.get(value, name))]));
}

describe('the records of an image', () => {
  it('are tested with logs that contain every type of record', async () => {
    const logs = await fc.sample(metadataLog, { seed: 1, numRuns: cases(200) });
    expect(new Set(logs.flat().map(({ type }) => type))).toEqual(new Set(recordTypes));
  });

  it('rebuild the image, also in place of another', async () => {
    await fc.assert(
      fc.property(metadataLog, metadataLog, (log, other) => {
        const replaced = imageOf(other);
        replaced.replaceWith(throughSnapshot(imageOf(log)));
        expect(contents(replaced)).toEqual(contents(imageOf(log)));
      }),
    );
  });
});

describe('the difference to a later image', () => {
  it('extends a pending delta as the records in between would', async () => {
    await fc.assert(
      fc.property(metadataLog, fc.nat(), fc.nat(), (generated, a, b) => {
        // A controller never uses a topic id twice.
        const ids = generated.map(({ type, body }) => (type === 'topic' ? body.topicId : null));
        const reuse = ids.findIndex((id, at) => id !== null && ids.indexOf(id) < at);
        const log = reuse < 0 ? generated : generated.slice(0, reuse);
        const [published, applied] = [a, b].map((n) => n % (log.length + 1)).sort((x, y) => x - y);
        const deltaUpTo = (end: number) => {
          const [image, delta] = [imageOf(log.slice(0, published)), emptyDelta()];
          for (let at = published!; at < end; at++) image.apply(log[at]!, at, delta);
          return { image, delta };
        };
        const expected = deltaUpTo(log.length).delta;
        const { image, delta } = deltaUpTo(applied!);
        noteDifference(image, throughSnapshot(imageOf(log)), delta);
        expect(delta.partitions).toEqual(expected.partitions);
        expect(delta.createdTopics).toEqual(expected.createdTopics);
        const deleted = ({ deletedTopics }: typeof delta) =>
          deletedTopics.map(({ id }) => id).sort();
        expect(deleted(delta)).toEqual(deleted(expected));
        expect([...delta.configs]).toEqual(expect.arrayContaining([...expected.configs]));
      }),
    );
  });
});
