/**
 * Properties of what a replica keeps on disk, through flushes, recovery, retention and compaction.
 */
import { diagnostic, fromLoss, lastCommitted } from '../property.ts';

type At = { partition: string; node: number; offset: number };

export const flushedSurvives = diagnostic({
  name: 'flushed-survives',
  headline: 'A restart loses synced records',
  sentence:
    'a replica lost synced records in a restart, or lost appended records in a restart ' +
    'without power loss',
  risk: 'a replica with records restarts',
  appliesWhen: 'always',
  say: (c: At & { owed: number; end: number; power: boolean }) =>
    `${c.partition} on node ${c.node} lacks offset ${c.offset} after a restart and ends at ` +
    `${c.end}, although offsets below ${c.owed} were ` +
    (c.power ? 'synced before' : 'appended before, and only the process crashed'),
});

export const flushedIsDurable = diagnostic({
  name: 'flushed-is-durable',
  headline: 'A flush leaves records unsynced',
  sentence: 'a replica counted records as synced that a power loss could still have destroyed',
  risk: 'a non-empty log is flushed or compacted',
  say: (c: At & { flushed: number; file: string; what: string }) =>
    `node ${c.node} counts ${c.partition} as synced below ${c.flushed}, but the ${c.what} ` +
    `of ${c.file} is unsynced from offset ${c.offset}`,
});

export const flushesAsSet = diagnostic({
  name: 'flushes-as-set',
  headline: 'A leader flushes less often than configured',
  sentence: 'a leader committed at least flush.messages records without syncing them',
  risk: 'a high watermark advances while flush.messages is set',
  appliesWhen: 'committed-stays',
  follows: ['synced-when-acknowledged'],
  say: (c: { partition: string; node: number; unsynced: number; flushMessages: number }) =>
    `leader ${c.node} of ${c.partition} has committed ${c.unsynced} records that it has not ` +
    `synced, with flush.messages=${c.flushMessages}`,
});

export const recoveredAsWritten = diagnostic({
  name: 'recovered-as-written',
  headline: 'A log on disk differs from what was written',
  sentence:
    "a replica's files differed from what was appended (checked after a start, after a " +
    'truncation and at the end)',
  risk: 'a non-empty log is opened',
  appliesWhen: 'always',
  say: (c: At & { problem: string }) =>
    `the files of ${c.partition} on node ${c.node} differ from what was written at offset ` +
    `${c.offset}: ${c.problem}`,
});

export const epochsAsWritten = diagnostic({
  name: 'epochs-as-written',
  headline: 'A log has the wrong leader epochs',
  sentence: "after a start or a truncation, a log's leader epoch cache did not match its batches",
  risk: 'a non-empty log is opened or truncated',
  appliesWhen: 'always',
  follows: ['recovered-as-written'],
  say: (c: {
    partition: string;
    node: number;
    known: readonly string[];
    written: readonly string[];
  }) =>
    `${c.partition} on node ${c.node} has epochs [${c.known.join(', ')}] in its cache and ` +
    `[${c.written.join(', ')}] in its batches`,
});

export const producersAsWritten = diagnostic({
  name: 'producers-as-written',
  headline: 'A log has the wrong producer state',
  sentence: "after a start or a truncation, a log's producer state did not match its batches",
  risk: 'a non-empty log is opened or truncated',
  appliesWhen: 'always',
  follows: ['recovered-as-written'],
  say: (c: { partition: string; node: number; producer: number; known: string; written: string }) =>
    `${c.partition} on node ${c.node} has ${c.known} for producer ${c.producer}, but its ` +
    `batches have ${c.written}`,
});

export const transactionsAsWritten = diagnostic({
  name: 'transactions-as-written',
  headline: 'A log has the wrong transaction state',
  sentence:
    "after a start or a truncation, a log's open and aborted transactions did not match " +
    'its batches',
  risk: 'a log with transactions is opened or truncated',
  follows: ['recovered-as-written'],
  say: (c: At & { known: string; written: string }) =>
    `${c.partition} on node ${c.node} treats offset ${c.offset} as ${c.known}, but ` +
    `according to its batches it is ${c.written}`,
});

export const readAsWritten = diagnostic({
  name: 'read-as-written',
  headline: 'A read returns the wrong records',
  sentence: 'a log read returned a batch other than the one at the requested offset',
  risk: 'a log is read',
  appliesWhen: 'always',
  follows: ['recovered-as-written', 'flushed-survives'],
  say: (c: At & { standing: number; found: number }) =>
    `node ${c.node} read ${c.partition} from offset ${c.offset} and got the batch at ` +
    `${c.found}; the correct batch starts at ${c.standing}`,
});

export const highWatermarkRestarts = diagnostic({
  name: 'high-watermark-restarts',
  headline: 'A high watermark restarts too low',
  sentence:
    'after a restart, a high watermark was below its last durable checkpoint, outside its ' +
    'log, or changed despite a clean shutdown',
  risk: 'a replica with a high watermark checkpoint restarts',
  appliesWhen: 'always',
  follows: ['flushed-survives'],
  say: (c: {
    partition: string;
    node: number;
    highWatermark: number;
    least: number;
    most: number;
  }) =>
    `the high watermark of ${c.partition} on node ${c.node} restarted at ${c.highWatermark}, not ` +
    (c.least === c.most ? `at ${c.least}` : `from ${c.least} to ${c.most}`),
  subject: lastCommitted,
});

export const checkpointsInTime = diagnostic({
  name: 'checkpoints-in-time',
  dependsOn: 'time',
  headline: 'A broker has stopped writing its checkpoints',
  sentence:
    "at the end, a replica's high watermark had not been checkpointed for several intervals",
  risk: 'a replica that has checkpointed its high watermark is up at the end',
  appliesWhen: 'always',
  say: (c: { partition: string; node: number; ms: number; intervalMs: number }) =>
    `node ${c.node} last checkpointed the high watermark of ${c.partition} ${c.ms} ms ago; ` +
    `the interval is ${c.intervalMs} ms`,
});

export const syncedWhenAcknowledged = diagnostic({
  name: 'synced-when-acknowledged',
  headline: 'A write is acknowledged before it is synced',
  sentence:
    'the high watermark advanced past records that a counted replica had not synced, ' +
    'although every append must be synced (flush.messages=1, or a majority of the quorum)',
  risk: 'a high watermark advances in a log that syncs every append',
  appliesWhen: 'synced-first',
  say: (c: {
    partition: string;
    node: number;
    highWatermark: number;
    lacking: readonly number[];
    synced: readonly number[];
  }) =>
    `leader ${c.node} of ${c.partition} advanced the high watermark to ${c.highWatermark}, ` +
    `but node ${c.lacking.join(', ')} had synced only up to ${c.synced.join(', ')}`,
  subject: lastCommitted,
});

export const retentionSafe = diagnostic({
  name: 'retention-safe',
  headline: 'Records are deleted too early',
  sentence:
    'a replica deleted uncommitted records, or records that neither a DeleteRecords ' +
    'request nor retention allowed it to delete',
  risk: 'the log start offset advances',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; start: number; though: string }) =>
    `node ${c.node} deleted ${c.partition} below ${c.start}, although ${c.though}`,
});

type Compacted = { partition: string; node: number; offset: number; problem: string };

export const compactionSafe = diagnostic({
  name: 'compaction-safe',
  sentence:
    'compaction changed a record, or removed an uncommitted or too recent record, the ' +
    'latest value of a key, or an unexpired tombstone',
  risk: 'compaction removes a committed record',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: Compacted) => `node ${c.node} compacted ${c.partition}: offset ${c.offset} ${c.problem}`,
});

export const compactionComplete = diagnostic({
  name: 'compaction-complete',
  sentence: 'compaction kept a record or an empty batch that it should have removed',
  risk: 'compaction keeps a record',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: Compacted) => `node ${c.node} compacted ${c.partition}: offset ${c.offset} ${c.problem}`,
});

export const deletedWhenAcknowledged = diagnostic({
  name: 'deleted-when-acknowledged',
  headline: 'A deletion is acknowledged too early',
  sentence: 'DeleteRecords succeeded with a low watermark below the requested offset',
  risk: 'a DeleteRecords request succeeds',
  say: (c: { node: number; partition: string; offset: number; lowWatermark: number }) =>
    `node ${c.node} acknowledged the deletion of ${c.partition} below offset ${c.offset}, but a ` +
    `live replica still starts at ${c.lowWatermark}`,
});
