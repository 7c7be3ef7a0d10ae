/**
 * The delay points of a node: where Kafka's broker hands work to another thread, and so where a
 * correct node may be held up for any time. Each says what waits while it holds.
 */
import { type Points, passInChain } from '../host/points.ts';

export const kafkaPoints = {
  'request-queued':
    'after a request arrives and before it is processed; the sender may disconnect meanwhile',
  'metadata-applied':
    'after committed metadata reaches the image and before the replicas are notified',
  'fetcher-started': 'before a replica fetcher sends its next fetch',
  'fetcher-stopped': 'after a fetcher loses its last partition and before it closes its connection',
  'fetch-answer-applied': 'after a fetch response arrives and before the follower processes it',
  'isr-proposal-sent': 'after an ISR change is proposed and before it is sent to the controller',
  'isr-proposal-answered':
    "after the controller's response arrives and before the leader processes it",
  'append-acknowledged': 'after a produce request completes and before its response is sent',
  'vote-stored': 'after an election is stored on disk and before it is announced',
  'flush-finished': 'after a flush completes and before its waiters are notified',
  'heartbeat-handled': 'after a heartbeat response arrives and before the broker processes it',
  'segment-closed': 'after a segment rolls and before it is flushed',
  'offsets-loaded':
    'after a group or share coordinator loads its partition and before it serves requests',
  'commit-acknowledged': 'after an offset commit is replicated and before its response is sent',
  'group-unloaded': 'after a group partition changes leader and before its groups are unloaded',
  'transactions-loaded':
    'after a transaction coordinator loads its partition and before it serves requests',
  'transactions-unloaded':
    'after a transaction partition changes leader and before its transactions are unloaded',
  'transaction-prepared':
    'after the outcome of a transaction is committed and before any marker is sent',
  'markers-written': 'after all markers are written and before the coordinator learns of it',
  'transaction-verified':
    "after the coordinator verifies a batch's transaction and before the batch is appended",
  'checkpoint-written':
    'after an offset checkpoint is on disk and before the next one can be written',
} as const;

export type KafkaPoint = keyof typeof kafkaPoints;

interface HasPoints {
  readonly points: Points;
}

export function pass({ points }: HasPoints, name: KafkaPoint, then: () => void): void {
  points.pass(name, then);
}

/** The same within a chain of promises, which goes on when `then` has run. */
export function passLater(
  { points }: HasPoints,
  name: KafkaPoint,
  then: () => void,
): Promise<void> | undefined {
  return passInChain(points, name, then);
}
