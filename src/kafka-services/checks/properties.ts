/** Properties of the user's services as clients of Kafka, and those of every service. */

import { fromLoss, property } from '../../kafka-suite/checks/property.ts';
import { lossInWords } from '../../services/causes/causes.ts';
import {
  serviceAssertions,
  serviceRecovers,
  serviceRuns,
  serviceStops,
} from '../../services/checks/properties.ts';
import type { Blamed } from '../../services/checks/property.ts';
import { others, seconds, times } from '../../services/checks/property.ts';

export { sqlInvariant } from '../../dependencies/registry.ts';

import { type Where, whereFound } from '../../services/checks/properties.ts';

export * from '../../services/checks/properties.ts';

type Stuck = Blamed & {
  reader: string;
  partition: string;
  offset: number;
  end: number;
  deliveries?: number;
  rebalances?: number;
  withinMs: number;
} & Where;

const stuckBecause: Readonly<Record<string, string>> = {
  'too-slow': 'It still advances: make it faster, or raise catchUpWithinMs',
  exits: 'The process exits each time it gets the record',
  evicted: 'The consumer is evicted from the group before it commits',
  redelivered: 'The consumer fetches the record again and again',
  'not-accepted': 'No member accepted or rejected the record while it had the lock',
  'left-group': 'The consumer left the group, and its process lives on',
  'commit-moved-back': 'The group had committed the end, and a later commit moved its offset back',
  'stopped-reading': 'The consumer has stopped reading',
};

export const serviceMakesProgress = property({
  name: 'service-makes-progress',
  dependsOn: 'time',
  sentence: 'a consumer did not reach the end of its partition after all faults had ended',
  risk: 'a service reads a partition that has records',
  say: (c: Stuck) =>
    c.deliveries === undefined
      ? `${c.reader} stopped committing at offset ${c.offset} of ${c.partition}${whereFound(c)}, and did not commit it at shutdown. That record was ${seconds(c.withinMs)} old by then`
      : `${c.reader} is at offset ${c.offset} of ${c.partition}, which ends at ${c.end}, after ` +
        `${seconds(c.withinMs)} to catch up. That record was delivered ${times(c.deliveries)}, with ` +
        `${c.rebalances} rebalance${c.rebalances === 1 ? '' : 's'} meanwhile` +
        (c.cause in stuckBecause ? `. ${stuckBecause[c.cause]}` : ''),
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
  dependsOn: 'time',
  sentence: 'the lag of a partition grows under steady load, with no fault in effect',
  risk: 'a group of a service commits for 15 seconds without a fault or a rebalance',
  say: (c: Lagging) =>
    `the lag of group ${c.group} on ${c.partition} grew from ${seconds(c.fromMs)} to ` +
    `${seconds(c.toMs)} (up to ${c.records} records) within ${seconds(c.overMs)}`,
});

const leftOpen: Readonly<Record<string, string>> = {
  timeout: 'until the coordinator aborted it',
  exited: 'and exited',
  open: 'and is still running',
};

export const serviceEndsTransactions = property({
  name: 'service-ends-transactions',
  dependsOn: 'time',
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

type Skipped = Blamed & {
  group: string;
  machine: string;
  partition: string;
  /** The first and the last record that this reset skipped. */
  offset: number;
  last: number;
  resumed: number;
  isNewProcess: boolean;
  isShared?: boolean;
  count: number;
};

const resetBecause: Readonly<Record<string, string>> = {
  'no-commit': 'found no committed offset',
  'added-partition': 'found no committed offset for this added partition',
  'out-of-range': 'was told that its offset is out of range',
};

const movedBecause: Readonly<Record<string, string>> = {
  'new-group': 'joined a new group, which began',
  seek: 'did not go on where the last process had stopped, but',
};

const onlyNewRecords =
  "If the service wants only new records, give its machine mayBreak: ['service-receives-records']";

export const serviceReceivesRecords = property({
  name: 'service-receives-records',
  headline: 'A group skipped records',
  sentence: 'a group that had begun to read a topic skipped acknowledged records',
  risk: 'a group of a service is delivered a record',
  follows: ['flow-at-least-once', 'aggregate-result', 'join-result', 'service-commits-delivered'],
  say: (c: Skipped) =>
    `group ${c.group} was never delivered ` +
    (c.last === c.offset ? `offset ${c.offset}` : `offsets ${c.offset} to ${c.last}`) +
    ` of ${c.partition}${others(c.count)}: ` +
    (c.isShared
      ? `${c.service} ${lossInWords('share-reset')}`
      : `${c.isNewProcess ? 'a new process of ' : ''}${c.machine} ` +
        (c.cause in movedBecause
          ? `${movedBecause[c.cause]} at offset ${c.resumed}. ${onlyNewRecords}`
          : `${resetBecause[c.cause]}, and reset to the end of the log, offset ${c.resumed}`)),
});

export const inputHandled = property({
  name: 'input-handled',
  dependsOn: 'time',
  headline: 'An input was not handled',
  sentence: 'a committed or accepted input did not cause a write that it causes without faults',
  risk: 'an input of `handled` causes a write',
  follows: ['flow-at-least-once'],
  say: (c: Blamed & { from: string; input: string; to: string; count: number; peer?: string }) =>
    (c.cause === 'shared-group'
      ? `${c.service} shares its group with ${c.peer}, which acknowledged ${c.input} from ${c.from}`
      : c.cause === 'delivery-limit'
        ? `${c.input} from ${c.from} reached its delivery limit in ${c.service}`
        : `${c.service} ${c.cause === 'rejected' ? c.cause : 'acknowledged'} ${c.input} from ${c.from}`) +
    `, and its write to ${c.to} is missing${others(c.count)}`,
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

/** The checks that one machine can relax with its own `mayBreak`. */
export const machineProperties = [
  serviceRuns,
  serviceMakesProgress,
  serviceKeepsUp,
  serviceStops,
  serviceEndsTransactions,
  serviceWritesSurvive,
  serviceCommitsDelivered,
  serviceReceivesRecords,
  serviceAssertions,
  serviceRecovers,
] as const;
