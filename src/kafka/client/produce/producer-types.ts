import type { Micros, Offset, Uuid, WallMs } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Compression } from '../../records/batch.ts';
import { ClientError } from '../errors.ts';
import type { AcksOnWire } from '../rules.ts';

export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

export interface ProducerRecord {
  readonly topic: string;
  /** Default: chosen by the partitioner. */
  readonly partition?: number;
  readonly key?: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers?: readonly RecordHeader[];
  /** Milliseconds since 1970. Default: the current wall time. */
  readonly timestamp?: WallMs;
}

export interface Receipt {
  readonly topic: string;
  readonly partition: number;
  /**
   * Of the topic that the record was sent to last: another may have had its name since. Zero where
   * it was sent to whichever topic has that name.
   */
  readonly topicId: Uuid;
  /** −1 where the broker did not say: acks=0, or a retry of what it wrote long ago. */
  readonly offset: Offset;
  readonly timestamp: WallMs;
}

/** Exactly one of the two is null. Runs once per record, in a later event than its `send`. */
export type OnSent = (error: ClientError | null, receipt: Receipt | null) => void;

/**
 * `default`: by key, else sticky. `sticky`: keys do not matter. An explicit partition always wins.
 */
export type PartitionerName = 'default' | 'sticky' | 'round-robin';

/** Kafka's names and defaults; durations in milliseconds. */
export interface ProducerOptions {
  readonly acks?: 'all' | 0 | 1;
  /** Default: on where acks=all and at most five requests are in flight. */
  readonly idempotent?: boolean;
  readonly lingerMs?: number;
  readonly batchBytes?: number;
  /** The most records in a batch. Default: no limit. */
  readonly batchRecords?: number;
  readonly maxRequestBytes?: number;
  /** The most batches in a request. Default: no limit. */
  readonly requestBatches?: number;
  readonly bufferBytes?: number;
  /** Requests in flight per broker. */
  readonly maxInFlight?: number;
  readonly retries?: number;
  /** Whether an attempt at a former leader counts against `retries`. Default: true. */
  readonly countsLeaderErrors?: boolean;
  /** Whether a batch that is too large for its broker is split instead of failed. Default: true. */
  readonly splitsBatches?: boolean;
  readonly retryBackoffMs?: number;
  readonly retryBackoffMaxMs?: number;
  readonly requestTimeoutMs?: number;
  /** How long the leader waits for its replicas. Default: `requestTimeoutMs`. */
  readonly ackTimeoutMs?: number;
  readonly deliveryTimeoutMs?: number;
  /** How long a record may wait for its topic's metadata. */
  readonly maxBlockMs?: number;
  readonly partitioner?: PartitionerName;
  readonly compression?: Compression;
  /** Set by a transactional producer. */
  readonly transaction?: TransactionSettings;
}

export interface ProducerSettings {
  readonly acks: AcksOnWire;
  readonly idempotent: boolean;
  readonly lingerUs: Micros;
  readonly batchBytes: number;
  readonly batchRecords: number;
  readonly maxRequestBytes: number;
  readonly requestBatches: number;
  readonly bufferBytes: number;
  readonly maxInFlight: number;
  readonly retries: number;
  readonly countsLeaderErrors: boolean;
  readonly splitsBatches: boolean;
  readonly retryBackoff: { readonly initialUs: Micros; readonly maxUs: Micros };
  readonly requestTimeoutUs: Micros;
  readonly ackTimeoutMs: number;
  readonly deliveryTimeoutUs: Micros;
  readonly maxBlockUs: Micros;
  readonly partitioner: PartitionerName;
  readonly compression: Compression;
  /** Null: its batches belong to no transaction. */
  readonly transaction: TransactionSettings | null;
}

export interface TransactionSettings {
  readonly id: string;
  /** Leaders add partitions by themselves (KIP-890). Changes in place. */
  readonly addsImplicitly: () => boolean;
}

/**
 * Brokers remember so many batches per producer and partition, so no more may be in doubt at once.
 */
export const maxIdempotentInFlight = 5;

export const defaultBatchBytes = 16_384;

/** Fills in defaults; throws a ClientError that names what does not go together. */
export function resolveProducerSettings(options: ProducerOptions): ProducerSettings {
  const acks = options.acks ?? 'all';
  const maxInFlight = options.maxInFlight ?? 5;
  const couldBeIdempotent = acks === 'all' && maxInFlight <= maxIdempotentInFlight;
  const settings: ProducerSettings = {
    acks: acks === 'all' ? -1 : acks,
    idempotent: options.idempotent ?? couldBeIdempotent,
    lingerUs: msToMicros(options.lingerMs ?? 5),
    batchBytes: options.batchBytes ?? defaultBatchBytes,
    batchRecords: options.batchRecords ?? Number.MAX_SAFE_INTEGER,
    maxRequestBytes: options.maxRequestBytes ?? 1_048_576,
    requestBatches: options.requestBatches ?? Number.MAX_SAFE_INTEGER,
    bufferBytes: options.bufferBytes ?? 33_554_432,
    maxInFlight,
    retries: options.retries ?? Number.MAX_SAFE_INTEGER,
    countsLeaderErrors: options.countsLeaderErrors ?? true,
    splitsBatches: options.splitsBatches ?? true,
    retryBackoff: {
      initialUs: msToMicros(options.retryBackoffMs ?? 100),
      maxUs: msToMicros(options.retryBackoffMaxMs ?? 1000),
    },
    requestTimeoutUs: msToMicros(options.requestTimeoutMs ?? 30_000),
    ackTimeoutMs: Math.floor(options.ackTimeoutMs ?? options.requestTimeoutMs ?? 30_000),
    deliveryTimeoutUs: msToMicros(options.deliveryTimeoutMs ?? 120_000),
    maxBlockUs: msToMicros(options.maxBlockMs ?? 60_000),
    partitioner: options.partitioner ?? 'default',
    compression: options.compression ?? 'none',
    transaction: options.transaction ?? null,
  };
  check(maxInFlight >= 1, 'maxInFlight must be at least 1');
  check(settings.batchRecords >= 1, 'batchRecords must be at least 1');
  check(settings.requestBatches >= 1, 'requestBatches must be at least 1');
  check(settings.batchBytes >= 0, 'batchBytes must not be negative');
  check(
    settings.deliveryTimeoutUs >= settings.lingerUs + settings.requestTimeoutUs,
    'deliveryTimeoutMs must be at least lingerMs + requestTimeoutMs',
  );
  if (settings.idempotent) {
    check(acks === 'all', `an idempotent producer needs acks all, not ${acks}`);
    check(
      maxInFlight <= maxIdempotentInFlight,
      `an idempotent producer has at most 5 requests in flight, not ${maxInFlight}`,
    );
    check(settings.retries > 0, 'an idempotent producer needs retries');
  }
  return settings;
}

function check(condition: boolean, message: string): void {
  if (!condition) throw new ClientError('invalid-argument', message);
}
