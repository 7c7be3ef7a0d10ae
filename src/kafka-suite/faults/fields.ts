/** The fields of faults in Kafka trials: triggers wait for Kafka's events, and APIs have names. */

import * as z from 'zod';
import { baseFields } from '../../harness/faults/fields.ts';
import { apiByKey } from '../../kafka/protocol/apis.ts';
import { whenSchema } from './trigger.ts';

export const commonFields = {
  ...baseFields,
  /** Injects the fault after an event instead of at a fixed time. */
  when: whenSchema.optional(),
};

export type CommonFields = typeof commonFields;

/** As Kafka calls it: `Produce`, `OffsetCommit`. */
export const apiName = z.enum([...apiByKey.values()].map(({ name }) => name));

/** Words for effects that are counted by the name of an API. */
export const wordsByApi = (words: (api: string) => string): Record<string, string> =>
  Object.fromEntries(apiName.options.map((api) => [api, words(api)]));

/** What is asked in every cluster, and changes something there. */
export const askedEverywhere = [
  'Produce',
  'Fetch',
  'AlterPartition',
  'BrokerHeartbeat',
  'BrokerRegistration',
  'Vote',
  'BeginQuorumEpoch',
];
