/** The addon's two ways to consume: a number of records, and a loop that never stops. */
import type { ConsumedRecord } from '../../kafka/client/consume/consumer-types.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { Bridge, Callback } from '../bridge.ts';
import { plainError, textOfCode } from '../errors.ts';
import type { ConsumerQueue, Item } from './queue.ts';

const noBytes = new Uint8Array(0);

function recordForJs({ bufferOf }: Bridge, record: ConsumedRecord): object {
  const { key, value, topic, offset, partition, timestamp, leaderEpoch } = record;
  const headers = record.headers.map((one) => ({ [one.key]: bufferOf(one.value ?? noBytes) }));
  return {
    value: value && bufferOf(value),
    ...(headers.length > 0 && { headers }),
    size: value?.length ?? 0,
    key: key && bufferOf(key),
    ...{ topic, offset, partition, timestamp },
    ...(leaderEpoch >= 0 && { leaderEpoch }),
  };
}

const endForJs = ({ topic, offset, partition }: OffsetToCommit) => ({ topic, offset, partition });

export interface Wanted {
  readonly count: number;
  /** For each record. */
  readonly timeoutMs: number;
  readonly waitsOnlyForFirst: boolean;
}

/** As in the addon, an error that follows a record is dropped. */
export function consumeSome(bridge: Bridge, queue: ConsumerQueue, wanted: Wanted, done: Callback) {
  const records: object[] = [];
  const ends: object[] = [];
  let failure = 0;
  queue.poll({
    site: bridge.site(),
    timeoutMs: wanted.timeoutMs,
    accept(item) {
      if (item.is === 'error') failure = item.code;
      else if (item.is === 'record') records.push(recordForJs(bridge, item.record));
      else ends.push({ ...endForJs(item.at), messageIndex: records.length - 1 });
      if (records.length > 0 && (wanted.waitsOnlyForFirst || item.is === 'end')) this.timeoutMs = 1;
      return failure === 0 && records.length < wanted.count;
    },
    end() {
      if (failure !== 0 && records.length === 0) done(plainError(failure));
      else done(null, records, ends);
    },
  });
}

const warnings: readonly number[] = [
  errorCode.unknownTopicOrPartition,
  errorCode.topicAuthorizationFailed,
];

/**
 * Delivers records however slow the application is, and sleeps after each timeout. Any other error
 * than a warning ends the loop, and the application learns of it only when it disconnects. Returns
 * the function that ends the loop.
 */
export function consumeForever(
  bridge: Bridge,
  queue: ConsumerQueue,
  { timeoutMs, sleepMs }: { timeoutMs: number; sleepMs: number },
  callback: Callback,
): () => void {
  const site = bridge.site();
  let failure = 0;
  let isStopped = false;
  const send = (...values: unknown[]): void => bridge.post(() => callback(...values));
  const accept = (item: Item): boolean => {
    if (item.is === 'record') send(null, recordForJs(bridge, item.record), null, null);
    else if (item.is === 'end') send(null, null, endForJs(item.at), null);
    else if (warnings.includes(item.code)) send(null, null, null, item.code);
    else failure = item.code;
    return failure === 0;
  };
  const poll = (): void => {
    if (isStopped || failure !== 0) return;
    queue.poll({ site, timeoutMs, accept, end: () => bridge.timeout(Math.max(0, sleepMs), poll) });
  };
  poll();
  return () => {
    isStopped = true;
    if (failure !== 0) send(new Error(textOfCode(failure)));
  };
}
