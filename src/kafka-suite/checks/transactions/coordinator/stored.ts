/**
 * Verifies the timeout, start time and update time that a coordinator keeps for a transactional id,
 * that its successor loads every field unchanged, and that DescribeTransactions returns them. It
 * does not verify that the coordinator acts on them, which `deadlines.ts` does.
 */
import type { NodeId } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import type { TransactionObservation } from '../../../../kafka/observation.ts';
import type { describeTransactionsApi } from '../../../../kafka/protocol/apis/65-describe-transactions.ts';
import type { KafkaEvents } from '../../../model/events.ts';
import type { SeenOf } from '../../../model/seen.ts';
import type { Report } from '../../contract.ts';
import { eventEvidence } from '../../evidence.ts';
import type { Statement } from '../../requests.ts';
import { stateIsKept } from '../properties.ts';
import type { Change, Range, State } from './state.ts';

type Wrong = { readonly field: string; readonly found: string; readonly expected: string };

const outside = (field: string, found: number, { min, max }: Range): Wrong | null =>
  found >= min && found <= max
    ? null
    : { field, found: `${found}`, expected: min === max ? `${min}` : `${min} to ${max}` };

const exactly = (value: number): Range => ({ min: value, max: value });

function firstDifference(found: object, expected: object): Wrong | null {
  for (const [field, value] of Object.entries(expected)) {
    const own: unknown = Reflect.get(found, field);
    if (own !== value) return { field, found: `${own}`, expected: `${value}` };
  }
  return null;
}

const listed = (partitions: readonly string[]): string => partitions.toSorted().join(' ');

function wrongAfter({ before, now }: Change): Wrong | null {
  const [was, is] = [before.seen.observation.stored, now.seen.observation.stored];
  if (is === undefined) return null;
  const timeoutMs = was && now.status !== 'Empty' ? exactly(was.timeoutMs) : now.timeoutMs;
  const startMs = was && before.status === 'Ongoing' ? exactly(was.startMs) : now.startedMs;
  return (
    outside('timeoutMs', is.timeoutMs, timeoutMs) ??
    outside('lastUpdateMs', is.lastUpdateMs, now.updatedMs) ??
    (now.status === 'Ongoing' ? outside('startMs', is.startMs, startMs) : null)
  );
}

function wrongLoad(was: TransactionObservation, is: TransactionObservation): Wrong | null {
  if (was.stored === undefined || is.stored === undefined) return null;
  return firstDifference(
    { ...is.stored, partitions: listed(is.partitions) },
    { ...was.stored, partitions: listed(was.partitions) },
  );
}

/** `state` and `change` are what the model made of `seen`. */
export function checkStored(
  seen: SeenOf<'transaction'>,
  state: State,
  change: Change | null,
  report: Report,
): void {
  if (change === null && state.seen === seen) return noCase;
  const { transactionalId, node, coordinator: partition } = seen.observation;
  const before = change?.before.seen ?? state.seen;
  atRisk(stateIsKept, { partition });
  const wrong = change ? wrongAfter(change) : wrongLoad(before.observation, seen.observation);
  if (wrong === null) return holds;
  report(stateIsKept, {
    ...{ about: { transactionalId, node, ...wrong }, atUs: seen.atUs, partition },
    evidence: [eventEvidence(before), eventEvidence(seen)],
  });
}

export function describedTransactions(report: Report): EventHandlers<KafkaEvents> {
  const newest = new Map<string, SeenOf<'transaction'>>();
  const keyOf = (node: NodeId, transactionalId: string): string => `${node} ${transactionalId}`;
  return {
    transaction(seen) {
      newest.set(keyOf(seen.observation.node, seen.observation.transactionalId), seen);
    },
    'response DescribeTransactions'(message) {
      const { node, atUs, answer } = message as unknown as Statement<
        typeof describeTransactionsApi
      >;
      for (const one of answer.transactionStates) {
        const { transactionalId, topics } = one;
        const seen = newest.get(keyOf(node, transactionalId));
        if (one.errorCode || seen?.observation.stored === undefined) continue; // no case
        const { coordinator: partition, stored, ...state } = seen.observation;
        atRisk(stateIsKept, { partition });
        const names = topics.flatMap((each) => each.partitions.map((at) => `${each.topic}-${at}`));
        const wrong = firstDifference(
          { ...one, partitions: listed(names) },
          {
            ...{ transactionState: state.status, partitions: listed(state.partitions) },
            ...{ producerId: state.producerId, producerEpoch: state.producerEpoch },
            ...{ transactionTimeoutMs: stored.timeoutMs, transactionStartTimeMs: stored.startMs },
          },
        );
        if (wrong === null) continue; // holds
        const about = { transactionalId, node, ...wrong };
        report(stateIsKept, { about, atUs, partition, evidence: [eventEvidence(seen)] });
      }
    },
  };
}
