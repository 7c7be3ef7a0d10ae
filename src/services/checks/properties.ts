/** Properties of every service. */

import type { Blamed } from './property.ts';
import { others, seconds, serviceProperty, times } from './property.ts';

export const serviceRuns = serviceProperty({
  name: 'service-runs',
  sentence: 'a service fails at start-up, or keeps exiting although no fault explains it',
  risk: 'a scenario has `machines`',
  say: (c: Blamed & { machine: string; exits: number; error: string; hint: string }) =>
    `${c.machine} ${c.cause.startsWith('start-up') ? 'failed at start-up' : 'exited'} ` +
    `${times(c.exits)}: ${c.error}${c.hint}`,
});

export const serviceStops = serviceProperty({
  name: 'service-stops',
  sentence: 'a process did not exit within its grace period after SIGTERM, on a healthy cluster',
  risk: 'a service receives SIGTERM while no fault is in effect',
  say: (c: Blamed & { machine: string; withinMs: number }) =>
    `${c.machine} was still running ${seconds(c.withinMs)} after SIGTERM`,
});

export const serviceAssertions = serviceProperty({
  name: 'service-assertions',
  sentence: 'the condition of an `always` was false, or an `unreachable` was reached',
  risk: 'a service calls `always` or `unreachable`',
  say: (c: Blamed & { machine: string; facts: string }) =>
    `${c.cause} failed on ${c.machine}${c.facts === '' ? '' : `: ${c.facts}`}`,
});

type OfFlow = Blamed & { flow: string; id: string; to: string; count: number };

const lostBecause: Readonly<Record<string, string>> = {
  'commit-before-output': 'commits an offset before it sends the output',
  'commit-before-ack': 'commits an offset without waiting for the output to be acknowledged',
  'skipped-on-redelivery': 'was delivered the record again, and committed without an output',
  'send-failed': 'committed the offset without an output while sends could fail',
  'call-failed': 'committed the offset although its last request for the record failed',
  'output-lost': 'sent the output, but the cluster lost it',
  'output-not-resent':
    'got no acknowledgement for the output, and no retry reached a broker. kafkajs itself can drop part of a batch: see `ordeal docs clients`',
  'error-in-response':
    'responded with a success status, and a body that may report an error. The caller did not send the record again',
  'output-aborted': 'did not process the record again after its transaction was aborted',
  'output-open': 'never committed the transaction that has the output',
  dropped: 'committed the offset without an output. The cause is unknown',
  skipped: 'began to read after the record, which it was never delivered',
  unprocessed: 'was delivered the record, and neither sent an output nor committed',
  unread: 'never fetched the record',
  'row-without-output': 'wrote no output for the committed row',
  'committed-out-of-order':
    'never read the row, which was committed after a poll had returned a later one',
  'row-deleted': 'committed the row, and a later transaction removed it',
  'row-lost': 'committed the row, but the database had not synced it and lost it',
  'accepted-without-output': 'accepted the request, but its output was never stored',
  'taken-without-output': 'read the record from a table or queue, and never passed it on',
  'left-in-store': 'was not seen to receive the stored record. The cause is unknown',
  'lost-on-the-way': 'had the record. The history does not show where it was lost',
  unobserved: 'produced no output for it. The cause is unknown',
};

export const flowAtLeastOnce = serviceProperty({
  name: 'flow-at-least-once',
  headline: 'An input has no output',
  sentence: 'an input of a flow has no output',
  risk: 'an at-least-once or exactly-once flow has an input',
  say: (c: OfFlow) =>
    `${c.id} never reached ${c.to}${others(c.count)}: ${c.service} ${lostBecause[c.cause]}`,
});

const repeatedBecause: Readonly<Record<string, string>> = {
  redelivered: 'processed the record again when it was redelivered',
  'two-paths': 'passed the record on by two paths',
  'read-again': 'read the record from a table or queue again, and passed it on again',
  resent: 'sent the output again after an error or a lost response',
  'repeated-input': 'wrote an output for each input with that id',
  'repeated-on-the-way': 'wrote the output again. A flow for each step would show why',
  'sent-twice': 'wrote the output again, with no redelivery seen. The cause is unknown',
};

export const flowAtMostOnce = serviceProperty({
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
  delayed: 'sent later records while the earlier one was held up, during or after a fault',
  'different-paths': 'sent the two records on different paths, which do not keep their order',
  'different-partitions':
    'wrote the two records to different partitions, which do not keep their order',
  'reordered-on-the-way': 'wrote the outputs. The history does not show where their order changed',
  'reordered-from-store': 'passed the records on in another order than they were stored in',
  'two-processes': 'handled the two records in different processes',
};

export const flowOrder = serviceProperty({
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

export const flowOutputHasInput = serviceProperty({
  name: 'flow-output-has-input',
  headline: 'An output has no input',
  sentence: 'an output of a flow has no input',
  risk: 'a flow has an output',
  say: (c: OfFlow) =>
    `${c.service} wrote ${c.id} to ${c.to}${others(c.count)}, but ${unexpectedBecause[c.cause]}`,
});

export const flowProperties = [
  flowAtLeastOnce,
  flowAtMostOnce,
  flowOrder,
  flowOutputHasInput,
] as const;
