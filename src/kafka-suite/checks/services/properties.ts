/** Properties of the user's services. */
import { fromLoss, property } from '../property.ts';

/** Failures with another `service` or `cause` get another failure id. */
type Blamed = { service: string; cause: string };

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);
const others = (count: number): string => (count > 1 ? ` (${count} records in all)` : '');
const seconds = (ms: number): string => `${Math.round(ms / 100) / 10} s`;

export const serviceRuns = property({
  name: 'service-runs',
  sentence: 'a service fails at start-up, or keeps exiting although no fault explains it',
  risk: 'a scenario has `machines`',
  say: (c: Blamed & { machine: string; exits: number; error: string; hint: string }) =>
    `${c.machine} ${c.cause.startsWith('start-up') ? 'failed at start-up' : 'exited'} ` +
    `${times(c.exits)}: ${c.error}${c.hint}`,
});

type Stuck = Blamed & {
  reader: string;
  partition: string;
  offset: number;
  end: number;
  deliveries: number;
  rebalances: number;
  withinMs: number;
};

const stuckBecause: Readonly<Record<string, string>> = {
  'too-slow': 'It still advances: make it faster, or raise catchUpWithinMs',
  exits: 'The process exits each time it gets the record',
  evicted: 'The consumer is evicted from the group before it commits',
  redelivered: 'The consumer fetches the record again and again',
  'left-group': 'The consumer left the group, and its process lives on',
  'stopped-reading': 'The consumer has stopped reading',
};

export const serviceMakesProgress = property({
  name: 'service-makes-progress',
  sentence: 'a consumer did not reach the end of its partition after all faults had ended',
  risk: 'a service reads a partition that has records',
  say: (c: Stuck) =>
    `${c.reader} is at offset ${c.offset} of ${c.partition}, which ends at ${c.end}, after ` +
    `${seconds(c.withinMs)} to catch up. That record was delivered ${times(c.deliveries)}, with ` +
    `${c.rebalances} rebalance${c.rebalances === 1 ? '' : 's'} meanwhile. ${stuckBecause[c.cause]}`,
});

type Lagging = Blamed & {
  group: string;
  partition: string;
  fromMs: number;
  toMs: number;
  overMs: number;
  records: number;
};

export const serviceKeepsUp = property({
  name: 'service-keeps-up',
  sentence: 'the lag of a partition grows under steady load, with no fault in effect',
  risk: 'a group of a service commits for 15 seconds without a fault or a rebalance',
  say: (c: Lagging) =>
    `the lag of group ${c.group} on ${c.partition} grew from ${seconds(c.fromMs)} to ` +
    `${seconds(c.toMs)} (up to ${c.records} records) within ${seconds(c.overMs)}`,
});

export const serviceStops = property({
  name: 'service-stops',
  sentence: 'a process did not exit within its grace period after SIGTERM, on a healthy cluster',
  risk: 'a service receives SIGTERM while no fault is in effect',
  say: (c: Blamed & { machine: string; withinMs: number }) =>
    `${c.machine} was still running ${seconds(c.withinMs)} after SIGTERM`,
});

const leftOpen: Readonly<Record<string, string>> = {
  timeout: 'until the coordinator aborted it',
  exited: 'and exited',
  open: 'and is still running',
};

export const serviceEndsTransactions = property({
  name: 'service-ends-transactions',
  sentence: 'a service left a transaction open, which blocks every read_committed consumer',
  risk: 'a service begins a transaction',
  say: (c: Blamed & { machine: string; transactionalId: string; openMs: number }) =>
    `${c.machine} left transaction ${c.transactionalId} open for ${seconds(c.openMs)} ` +
    leftOpen[c.cause],
});

export const serviceWritesSurvive = property({
  name: 'service-writes-survive',
  sentence: 'a record that was acknowledged to a service with acks=all is not in the log',
  risk: 'a write of a service or of `load` is acknowledged',
  follows: fromLoss,
  say: (c: Blamed & { machine: string; partition: string; offset: number; count: number }) =>
    `offset ${c.offset} of ${c.partition} was acknowledged to ${c.machine}, but ` +
    (c.cause === 'reused-sequence'
      ? 'the client had reused a sequence number, so the broker took it for a retry'
      : 'the log does not have that record') +
    others(c.count),
});

type Overshot = Blamed & { machine: string; partition: string; offset: number; end: number };

export const serviceCommitsDelivered = property({
  name: 'service-commits-delivered',
  sentence: 'a service committed an offset beyond the records that it was delivered',
  risk: 'a service commits an offset',
  say: (c: Overshot) =>
    `${c.machine} committed offset ${c.offset} of ${c.partition}, but ${c.service} was delivered ` +
    `only records below offset ${c.end}`,
});

type OfFlow = Blamed & { flow: string; id: string; to: string; count: number };

const lostBecause: Readonly<Record<string, string>> = {
  'commit-before-output': 'commits an offset before it sends the output',
  'commit-before-ack': 'commits an offset without waiting for the output to be acknowledged',
  'skipped-on-redelivery': 'was interrupted before the output, and skipped the redelivered record',
  'send-failed': 'committed the offset without an output while sends could fail',
  'output-lost': 'sent the output, but the cluster lost it after a change of leader',
  'output-aborted': 'did not process the record again after its transaction was aborted',
  'output-open': 'never committed the transaction that has the output',
  dropped: 'committed the offset without an output',
  skipped: 'began to read after the record, which it was never delivered',
  unprocessed: 'was delivered the record, and neither sent an output nor committed',
  unread: 'never fetched the record',
  'row-without-output': 'committed the row, and never wrote its output',
  'row-deleted': 'committed the row, and a later transaction removed it',
  'row-lost': 'committed the row, but the database had not synced it and lost it',
  'accepted-without-output': 'accepted the request, but its output was never stored',
  'lost-on-the-way': 'accepted the request. The history does not show where it was lost',
  unobserved: 'produced no output for it',
};

export const flowAtLeastOnce = property({
  name: 'flow-at-least-once',
  headline: 'An input has no output',
  sentence: 'an input of a flow has no output',
  risk: 'an at-least-once or exactly-once flow has an input',
  say: (c: OfFlow) =>
    `${c.id} never reached ${c.to}${others(c.count)}: ${c.service} ${lostBecause[c.cause]}`,
});

const repeatedBecause: Readonly<Record<string, string>> = {
  redelivered: 'processed the record again when it was redelivered',
  resent: 'sent the output again after a lost response',
  'repeated-input': 'wrote an output for each input with that id',
  'repeated-on-the-way': 'wrote the output again. A flow for each step would show why',
  'sent-twice': 'wrote the output again for one delivery',
};

export const flowAtMostOnce = property({
  name: 'flow-at-most-once',
  headline: 'An input has more than one output',
  sentence: 'an input of a flow has more than one output',
  risk: 'an at-most-once or exactly-once flow has an output',
  say: (c: OfFlow & { outputs: number }) =>
    `${c.id} reached ${c.to} ${times(c.outputs)}${others(c.count)}: ` +
    `${c.service} ${repeatedBecause[c.cause]}`,
});

const reorderedBecause: Readonly<Record<string, string>> = {
  concurrent: 'did not finish one record before it sent the output of the next',
  delayed: 'sent later records while the earlier one was held up by a fault',
  'two-processes': 'handled the two records in different processes',
};

export const flowOrder = property({
  name: 'flow-order',
  headline: 'Outputs are not in the order of their inputs',
  sentence: 'the outputs of a flow are not in the order of their inputs',
  risk: 'a flow with `order` has two outputs of one key or partition',
  say: (c: OfFlow & { overtaker: string; lane: string }) =>
    `${c.overtaker} reached ${c.to} before ${c.id}, the earlier input of ${c.lane}` +
    `${others(c.count)}: ${c.service} ${reorderedBecause[c.cause]}`,
});

const unexpectedBecause: Readonly<Record<string, string>> = {
  'no-input': 'no input has that id',
  'filtered-input': 'the filter of the flow excludes that input',
  'aborted-input': 'the input was part of a transaction that did not commit',
};

export const flowOutputHasInput = property({
  name: 'flow-output-has-input',
  headline: 'An output has no input',
  sentence: 'an output of a flow has no input',
  risk: 'a flow has an output',
  say: (c: OfFlow) =>
    `${c.service} wrote ${c.id} to ${c.to}${others(c.count)}, but ${unexpectedBecause[c.cause]}`,
});

export type WrongResult = Blamed & {
  to: string;
  key: string;
  /** Empty without windows. */
  window: string;
  expected: string;
  actual: string;
  /** A sentence about the inputs that explain the difference; empty if there are none. */
  records: string;
  count: number;
};

const wrongResult = (c: WrongResult): string =>
  `${c.to} has ${c.actual} for key ${c.key}${c.window && ` in window ${c.window}`}, expected ` +
  `${c.expected}${c.count > 1 ? ` (${c.count} wrong results in all)` : ''}` +
  (c.records && `. ${c.records}`);

export const aggregateResult = property({
  name: 'aggregate-result',
  headline: 'An aggregate does not match its inputs',
  sentence: 'the result for a key and window is not what its committed inputs give',
  risk: 'an `aggregate` has a result to compare',
  say: wrongResult,
});

export const joinResult = property({
  name: 'join-result',
  headline: 'A join does not match its inputs',
  sentence: 'a result of a join is missing, repeated, or not what its committed inputs give',
  risk: 'a `join` has a result to compare',
  say: wrongResult,
});

export const sqlInvariant = property({
  name: 'sql-invariant',
  headline: 'A SQL invariant does not hold',
  sentence: 'an invariant of a `postgres()` machine does not hold',
  risk: 'the query of an invariant returns true or false',
  say: (c: Blamed & { database: string; row: string }) =>
    `"${c.cause}" does not hold in ${c.database}${c.row === '{}' ? '' : `: ${c.row}`}`,
});

/** The checks that one machine can relax with its own `mayBreak`. */
export const serviceAssertions = property({
  name: 'service-assertions',
  sentence: 'the condition of an `always` was false, or an `unreachable` was reached',
  risk: 'a service calls `always` or `unreachable`',
  say: (c: Blamed & { machine: string; facts: string }) =>
    `${c.cause} failed on ${c.machine}${c.facts === '' ? '' : `: ${c.facts}`}`,
});

export const machineProperties = [
  serviceRuns,
  serviceMakesProgress,
  serviceKeepsUp,
  serviceStops,
  serviceEndsTransactions,
  serviceWritesSurvive,
  serviceCommitsDelivered,
  serviceAssertions,
] as const;

export const flowProperties = [
  flowAtLeastOnce,
  flowAtMostOnce,
  flowOrder,
  flowOutputHasInput,
] as const;

export const neverSpins = property({
  name: 'never-spins',
  sentence: 'a process ran an endless loop that blocked all its other work',
  risk: 'a process runs Node code from the scenario or from npm',
  pledge: 'always',
  say: (c: { machine: string }) =>
    `${c.machine} is in a busy loop: nothing that the loop awaits takes any time`,
});
