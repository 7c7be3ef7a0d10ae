/** The records from which an image can be rebuilt: the content of a snapshot. */
import { noNode } from '../../base/ids.ts';
import type { MetadataImage } from './image.ts';
import { recordOfBroker, recordOfPartition } from './record-states.ts';
import type { MetadataRecord } from './records.ts';

type Bodies<T> = (image: MetadataImage) => Extract<MetadataRecord, { type: T }>['body'][];

/**
 * One entry for every type of record, in the order in which they are applied. Null stands for a
 * type that only changes or removes what other types describe.
 */
const bodiesByType: { readonly [T in MetadataRecord['type']]: Bodies<T> | null } = {
  'feature-level': ({ features }) =>
    [...features].map(([name, featureLevel]) => ({ name, featureLevel })),
  'register-broker': ({ brokers }) => [...brokers.values()].map(recordOfBroker),
  topic: ({ topicsById }) => [...topicsById].map(([topicId, { name }]) => ({ name, topicId })),
  partition: ({ topicsById }) =>
    [...topicsById.values()].flatMap(({ partitions }) => partitions.map(recordOfPartition)),
  config: ({ configs }) =>
    [...configs].flatMap(([resourceType, resources]) =>
      [...resources].flatMap(([resourceName, overrides]) =>
        [...overrides].map(([name, value]) => ({ resourceType, resourceName, name, value })),
      ),
    ),
  'producer-ids': ({ nextProducerId }) =>
    nextProducerId === 0 ? [] : [{ brokerId: noNode, brokerEpoch: -1, nextProducerId }],
  acl: ({ security }) => [...security.acls.values()],
  'scram-credential': ({ security }) => [...security.credentials],
  'client-quota': ({ security }) =>
    [...security.quotas.values()].flatMap(({ entity, values }) =>
      [...values].map(([key, value]) => ({ entity: [...entity], key, value, remove: false })),
    ),
  'remove-acl': null,
  'remove-scram-credential': null,
  'unregister-broker': null,
  'broker-registration-change': null,
  'partition-change': null,
  'remove-topic': null,
  'no-op': null,
};

export function imageRecords(image: MetadataImage): MetadataRecord[] {
  return Object.entries(bodiesByType).flatMap(([type, bodies]) =>
    (bodies?.(image) ?? []).map((body) => ({ type, body }) as MetadataRecord),
  );
}

export const recordTypes = Object.keys(bodiesByType) as readonly MetadataRecord['type'][];
