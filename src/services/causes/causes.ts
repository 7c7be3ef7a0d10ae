/**
 * The causes that can explain a lost, repeated, reordered or unexpected output, with their
 * messages.
 */

import type { Ending } from '../context/messaging.ts';

/**
 * How a service acknowledged a record: by an offset commit, by a successful response, by reading it
 * from a table or queue, or (`row`) by storing the flow's input itself.
 */
export type Release = 'commit' | 'response' | 'read' | 'row';

const released: Readonly<Record<Release | Ending, string>> = {
  commit: 'committed the offset',
  response: 'responded with success',
  read: 'took the record from a table or queue',
  row: 'stored the input',
  accepted: 'accepted the record',
  rejected: 'rejected the record',
  'delivery-limit': 'did not complete the record within its delivery limit',
};

const unexplained = 'is involved, but Ordeal failed to explain how';

/**
 * The message for each proven cause of a lost record. It follows the service's name. `%` is
 * replaced with how the service acknowledged the record, such as "committed the offset".
 */
const lostBecause = {
  'commit-before-output': 'commits an offset before it sends the output',
  'commit-before-ack': 'commits an offset without waiting for the output to be acknowledged',
  'committed-unhandled': '% before its code was given the record',
  'ended-before-output': '% before its output was stored',
  'released-before-output': '% before its output was stored',
  'left-in-timer': '%, while the work waited for a timer',
  'left-in-buffer': '%, while the record was only in memory',
  discarded: 'kept the record in memory, and removed it there before it had passed it on',
  'accepted-without-output': 'responded with success before its output was stored',
  'row-without-output': 'committed the row, and did not get as far as its output',
  'taken-without-output': 'took the record from a table or queue before it had passed it on',
  'skipped-on-redelivery': 'did not finish the record, and skipped the rest when it came again',
  'send-failed': '% although its send failed',
  'call-failed': '% although its last request for the record failed',
  'error-ignored': '% although its handling had failed with an error',
  'lost-in-client':
    'awaited its send, and the client library reported success for a record that no broker kept',
  'kafkajs-drops-batch':
    'awaited its send, and kafkajs reported success for a batch of which a broker kept nothing. This is a known bug of kafkajs: see `ordeal docs clients`',
  'acks-zero': 'sent the output with acks=0, so it did not learn that no broker kept it',
  'output-lost': 'sent the output, but the cluster lost it',
  'write-lost': 'wrote the output, but it was not on disk when the machine that stores it failed',
  'copy-lost': 'had not yet taken the record from its table or queue',
  'unsynced-file': '% before it had synced the file that held the record',
  'output-aborted': 'did not process the record again after its transaction was aborted',
  'output-open': 'never committed the transaction that has the output',
  'shared-group':
    'shares its group with another service, which received the record and committed it',
  'reset-to-latest': 'had no committed offset, and began to read at the end of the log',
  'started-at-end': 'began to read at the end of the log',
  retention:
    "had not finished the record when the topic's retention.ms or retention.bytes removed it. Raise that setting",
  compaction:
    "had not finished the record when the topic's cleanup.policy=compact removed it for a newer one of its key",
  'deleted-by-service': "had not finished the record when a service's DeleteRecords removed it",
  'deleted-by-trial': 'had not finished the record when the trial deleted it',
  'share-reset':
    'is in a share group that began to read the partition at the end of the log. Set ' +
    "share.auto.offset.reset to earliest, in the scenario's groupConfigs and on your cluster",
  rejected: '%, so the broker archived it',
  'delivery-limit': `${released['delivery-limit']}, so the broker archived it`,
  'committed-out-of-order':
    'never read the row, which was committed after a poll had returned a later one',
  'row-deleted': 'committed the row, and a later transaction removed it',
  'row-lost': 'committed the row, but the database had not synced it and lost it',
} as const;

/** The messages for a lost record with no proven cause. They only say where it was last seen. */
const lastSeen = {
  dropped: 'was the last to have it, and %',
  skipped: 'began to read after the record, which it was never delivered',
  unprocessed: 'was delivered the record, and neither sent an output nor committed',
  unread: 'never fetched the record',
  'left-in-store': 'was not seen to receive the stored record',
  'lost-on-the-way': 'had the record. The history does not show where it was lost',
  unobserved: 'produced no output for it',
  unexplained,
} as const;

export type ProvenLoss = keyof typeof lostBecause;
export type LossCause = ProvenLoss | keyof typeof lastSeen;

export const isProvenLoss = (cause: string): boolean => Object.hasOwn(lostBecause, cause);

export const followsFailure = (cause: unknown): boolean =>
  cause === 'send-failed' || cause === 'call-failed';

/**
 * Returns the message that says why a record was lost. `cause` can be any string, because a
 * user-defined source or destination of a flow can name its own cause.
 */
export function lossInWords(cause: string, release: Release | Ending = 'commit'): string {
  const words = new Map<string, string>(Object.entries({ ...lostBecause, ...lastSeen }));
  const text = words.get(cause)?.replace('%', released[release]);
  if (text === undefined) return `produced no output for it: ${cause}`;
  return release === 'accepted' ? text.replace('commits an offset', 'accepts a record') : text;
}

export const repeatedBecause = {
  redelivered: 'processed the record again when it was redelivered',
  'two-groups': 'read the record in two consumer groups, and passed it on in each',
  'two-paths': 'passed the record on by two paths',
  'two-services': 'passed the record on, and so did another service',
  'read-again': 'read the record from a table or queue again, and passed it on again',
  resent: 'sent the output again after an error or a lost response',
  'repeated-input': 'wrote an output for each input with that id',
  'sent-twice': 'passed the record on twice after it had received it once',
  'repeated-on-the-way':
    'wrote the outputs. The history does not show where the record was repeated',
  unexplained,
} as const;

export const reorderedBecause = {
  concurrent: 'did not finish one record before it sent the output of the next',
  delayed: 'sent later records before it had retried the earlier one',
  'different-paths': 'sent the two records on different paths, which do not keep their order',
  'different-partitions':
    'wrote the two records to different partitions, which do not keep their order',
  'reordered-on-the-way': 'wrote the outputs. The history does not show where their order changed',
  'reordered-from-store': 'passed the records on in another order than they were stored in',
  'share-group': 'received the records through a share group, which does not keep their order',
  'two-processes': 'handled the two records in different processes',
  unexplained,
} as const;

export const unexpectedBecause = {
  'no-input': 'no input has that id',
  'filtered-input': 'the filter of the flow excludes that input',
  'aborted-input': 'the input was part of a transaction that did not commit',
  unexplained: 'no input that counts has that id',
} as const;

export type RepeatCause = keyof typeof repeatedBecause;
export type ReorderCause = keyof typeof reorderedBecause;
export type UnexpectedCause = keyof typeof unexpectedBecause;
