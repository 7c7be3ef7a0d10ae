/** The settings of a stream application, under Kafka Streams' names. */
import * as z from 'zod';
import type { ConsumedRecord } from '../../client/consume/consumer-types.ts';
import type { DropReason } from '../contract.ts';

/** A dead letter keeps the record's bytes, and gets headers with the error and its origin. */
export type DecodeErrorAction = 'fail' | 'skip' | { readonly deadLetter: string };

export interface StreamsConfig {
  /** The consumer group, and the prefix of internal topics. */
  readonly applicationId: string;
  /** Bootstrap brokers, as `host:port`. */
  readonly brokers: readonly string[];
  /** The default is `at_least_once`. */
  readonly processingGuarantee?: 'at_least_once' | 'exactly_once_v2';
  /** Holds the local copies of the stores. Each instance needs its own. */
  readonly stateDir?: string;
  /** The default is 100 with exactly-once, and 5,000 otherwise. */
  readonly commitIntervalMs?: number;
  /** The default is 45,000. */
  readonly sessionTimeoutMs?: number;
  /**
   * `'skip'`, `{ deadLetter: topic }`, or a function of the error and the record that returns such
   * an action. The default is `'fail'`, which stops the application before the record.
   */
  readonly onDecodeError?:
    | DecodeErrorAction
    | ((error: unknown, record: ConsumedRecord) => DecodeErrorAction);
  /**
   * Called for each ignored record, again if it is reprocessed. Without it, warnings are logged.
   */
  readonly onDropped?: (reason: DropReason, record: ConsumedRecord) => void;
}

/** A problem that no retry can fix. */
export class StreamsError extends Error {
  override readonly name = 'StreamsError';
}

const callback = z.custom((given) => typeof given === 'function', 'expected a function');
const schema = z.strictObject({
  applicationId: z
    .string()
    .regex(/^\w[\w.-]{0,149}$/, 'expected letters, digits, ".", "_" and "-"'),
  brokers: z.array(z.string().regex(/^.+:\d{1,5}$/, 'expected host:port')).min(1),
  processingGuarantee: z.enum(['at_least_once', 'exactly_once_v2']).optional(),
  stateDir: z.string().min(1).optional(),
  commitIntervalMs: z.int().min(1).max(300_000).optional(),
  sessionTimeoutMs: z.int().min(100).max(3_600_000).optional(),
  onDecodeError: z
    .union(
      [z.enum(['fail', 'skip']), z.strictObject({ deadLetter: z.string().min(1) }), callback],
      "expected 'fail', 'skip', { deadLetter: topic } or a function",
    )
    .optional(),
  onDropped: callback.optional(),
});

export interface Settings extends StreamsConfig {
  readonly isExactlyOnce: boolean;
  readonly commitIntervalMs: number;
  readonly sessionTimeoutMs: number;
}

/** Throws a StreamsError that names the invalid fields. */
export function settingsOf(config: StreamsConfig): Settings {
  const issues = schema.safeParse(config).error?.issues;
  if (issues)
    throw new StreamsError(
      issues.map(({ path, message }) => `${path.join('.') || 'config'}: ${message}`).join('; '),
    );
  const isExactlyOnce = config.processingGuarantee === 'exactly_once_v2';
  const { commitIntervalMs = isExactlyOnce ? 100 : 5_000, sessionTimeoutMs = 45_000 } = config;
  return { ...config, isExactlyOnce, commitIntervalMs, sessionTimeoutMs };
}
