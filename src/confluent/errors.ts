/** librdkafka's error codes and their texts, which services compare and log. */
import { ClientError } from '../kafka/client/errors.ts';
import { errorName } from '../kafka/protocol/errors.ts';

/** The codes that arise in the client. Those of brokers are positive. */
export const codes = {
  badMessage: -199,
  destroyed: -197,
  transport: -195,
  messageTimedOut: -192,
  unknownPartition: -190,
  unknownTopic: -188,
  allBrokersDown: -187,
  invalidArgument: -186,
  timedOut: -185,
  queueFull: -184,
  waitsForCoordinator: -180,
  previousInProgress: -177,
  assignPartitions: -175,
  revokePartitions: -174,
  conflict: -173,
  state: -172,
  authentication: -169,
  noOffset: -168,
  unsupportedFeature: -165,
  purgedInQueue: -152,
  purgedInFlight: -151,
  fatal: -150,
  inconsistent: -149,
  maxPollExceeded: -147,
  notConfigured: -145,
  fenced: -144,
  assignmentLost: -142,
  autoOffsetReset: -140,
  logTruncation: -139,
} as const;

const localTexts: Record<keyof typeof codes, string> = {
  badMessage: 'Bad message format',
  destroyed: 'Broker handle destroyed for termination',
  transport: 'Broker transport failure',
  messageTimedOut: 'Message timed out',
  unknownPartition: 'Unknown partition',
  unknownTopic: 'Unknown topic',
  allBrokersDown: 'All broker connections are down',
  invalidArgument: 'Invalid argument or configuration',
  timedOut: 'Timed out',
  queueFull: 'Queue full',
  waitsForCoordinator: 'Waiting for coordinator',
  previousInProgress: 'Previous operation in progress',
  assignPartitions: 'Assign partitions',
  revokePartitions: 'Revoke partitions',
  conflict: 'Conflicting use',
  state: 'Erroneous state',
  authentication: 'Authentication failure',
  noOffset: 'No offset stored',
  unsupportedFeature: 'Required feature not supported by broker',
  purgedInQueue: 'Purged in queue',
  purgedInFlight: 'Purged in flight',
  fatal: 'Fatal error',
  inconsistent: 'Inconsistent state',
  maxPollExceeded: 'Maximum application poll interval (max.poll.interval.ms) exceeded',
  notConfigured: 'Functionality not configured',
  fenced: 'This instance has been fenced by a newer instance',
  assignmentLost: 'Group partition assignment lost',
  autoOffsetReset: 'No offset to automatically reset to',
  logTruncation: 'Partition log truncation detected',
};

/** The common broker errors whose text does not follow from Kafka's name for them. */
const brokerTexts: Readonly<Record<number, string>> = {
  2: 'Invalid message',
  6: 'Not leader for partition',
  10: 'Message size too large',
  17: 'Invalid topic',
  19: 'Not enough in-sync replicas',
  20: 'Message(s) written to insufficient number of in-sync replicas',
  22: 'Specified group generation id is not valid',
  25: 'Unknown member',
  27: 'Group rebalance in progress',
  37: 'Invalid number of partitions',
  40: 'Configuration is invalid',
  45: 'Broker received an out of order sequence number',
  47: 'Producer attempted an operation with an old epoch',
  48: 'Producer attempted a transactional operation in an invalid state',
  50: "Transaction timeout is larger than the maximum value allowed by the broker's max.transaction.timeout.ms",
  53: 'Transactional Id authorization failed',
  68: 'The group is not empty',
  69: 'The group id does not exist',
  81: 'Consumer group has reached maximum size',
  82: 'Static consumer fenced by other consumer with same group.instance.id',
  87: 'Broker failed to validate record',
};

export function textOfCode(code: number): string {
  if (code === 0) return 'Success';
  if (code === -1) return 'Unknown broker error';
  if (code < 0) {
    const name = (Object.keys(codes) as (keyof typeof codes)[]).find((one) => codes[one] === code);
    return name === undefined ? `Err-${code}?` : `Local: ${localTexts[name]}`;
  }
  const words = errorName(code).replaceAll('_', ' ');
  return `Broker: ${brokerTexts[code] ?? words[0] + words.slice(1).toLowerCase()}`;
}

/** An error as the addon hands it to JavaScript: a plain object. */
export interface PlainError {
  readonly message: string;
  readonly code: number;
}

export const plainError = (code: number, message = textOfCode(code)): PlainError => ({
  message,
  code,
});

/** Carries a code inside the binding. */
export class Failure extends Error {
  readonly code: number;

  constructor(code: number, message = textOfCode(code)) {
    super(message);
    this.code = code;
  }
}

/** librdkafka's code for an error of our client. Rethrows anything else. */
export function codeOf(error: unknown, timeout: number = codes.timedOut): number {
  if (error instanceof Failure) return error.code;
  if (!(error instanceof ClientError)) throw error;
  switch (error.kind) {
    case 'timeout':
      return timeout;
    case 'disconnected':
      return codes.transport;
    case 'unsupported-version':
      return codes.unsupportedFeature;
    case 'invalid-argument':
      return codes.invalidArgument;
    case 'offset-out-of-range':
    case 'no-committed-offset':
      return codes.autoOffsetReset;
    case 'log-truncated':
      return codes.logTruncation;
    case 'corrupt-records':
      return codes.badMessage;
    case 'closed':
      return codes.destroyed;
    case 'aborted':
      return error.outcome === 'failed' ? codes.purgedInQueue : codes.purgedInFlight;
    default:
      return error.code || codes.state;
  }
}

export const plainErrorOf = (error: unknown): PlainError =>
  error instanceof Failure ? plainError(error.code, error.message) : plainError(codeOf(error));
