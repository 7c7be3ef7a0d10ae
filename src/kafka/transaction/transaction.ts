/**
 * What a coordinator keeps of one transactional id. The value is never changed, only replaced, and
 * what replaces it stands in the log first.
 *
 * Empty → Ongoing → PrepareCommit → CompleteCommit, or the same with Abort; from either Complete on
 * a new transaction is Ongoing again. Behind a Prepare there is no way back: the markers are owed.
 */
import type { ProducerEpoch, ProducerId, WallMs } from '../../base/ids.ts';

/** In the order of their numbers in the log. */
export const statuses = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const;

export type TransactionStatus = (typeof statuses)[number];

export interface TransactionPartition {
  readonly topic: string;
  readonly index: number;
}

export interface Transaction {
  readonly producerId: ProducerId;
  /** The id before the epochs of that one were used up; −1: there was none. */
  readonly previousProducerId: ProducerId;
  /** Already told to the producer, which uses it once this transaction is complete; −1: none. */
  readonly nextProducerId: ProducerId;
  /** −1: no producer was ever given one. */
  readonly producerEpoch: ProducerEpoch;
  /**
   * The epoch whose producer asked for the present one, so that it may ask again (KIP-360); −1 none
   * did. The log keeps it, for it may be the next coordinator that is asked.
   */
  readonly lastProducerEpoch: ProducerEpoch;
  readonly timeoutMs: number;
  readonly status: TransactionStatus;
  readonly partitions: readonly TransactionPartition[];
  readonly lastUpdateMs: WallMs;
  /** −1 while none is open. */
  readonly startMs: WallMs;
  /** The protocol of the client that had the last transaction: 2 raises the epoch at each end. */
  readonly clientVersion: number;
}

/** No epoch above it is given to a producer. */
export const lastEpoch: ProducerEpoch = 32_766;

export const isPreparing = ({ status }: Transaction): boolean =>
  status === 'PrepareCommit' || status === 'PrepareAbort';

/**
 * Its producer was told the next id with the end, and may use it before all markers are written
 * under the last one: it has to wait, and is no stranger.
 */
export const isNextOf = (id: ProducerId, current: Transaction): boolean =>
  isPreparing(current) && current.nextProducerId >= 0 && id === current.nextProducerId;

export const holds = (
  { partitions }: Transaction,
  { topic, index }: TransactionPartition,
): boolean => partitions.some((one) => one.topic === topic && one.index === index);

/** `orders-0`. */
export const nameOf = ({ topic, index }: TransactionPartition): string => `${topic}-${index}`;
