/**
 * What every fault of a plan has, whatever its kind: when it strikes, whom, for how long, and what
 * it needs of the budget. A fault strikes at a time or, with `when`, after something was seen.
 */
import * as z from 'zod';
import { apiByKey } from '../../kafka/protocol/apis.ts';
import { triggerSchema } from './trigger.ts';

/** Half a day to begin in and half a day to last: chaos is over within a day of virtual time. */
const time = z.int().min(0).max(43_200_000);

export const commonFields = {
  /** Milliseconds since chaos began; with `when`, from when on it may be seen. */
  atMs: time.default(0),
  when: triggerSchema.optional(),
  /** A machine or a role; as long as the longest name of a topic allows. */
  target: z.string().min(1).max(300),
  durationMs: time,
  /** Struck between two events, as by a hand (`ordeal play`), and not by an event of its own. */
  byHand: z.literal(true).optional(),
  /**
   * The budget: a fault may need nothing; that no destroyed data is still being recovered, or else
   * a copy; a copy: another replica in sync that has each record of the machine's; or that the
   * cluster is whole. Otherwise it is withheld.
   */
  needs: z.enum(['nothing', 'recovered', 'copy', 'whole']).default('nothing'),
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
