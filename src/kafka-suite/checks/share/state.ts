/**
 * Verifies the share coordinator as a register: a read returns at least what was confirmed before
 * it, and at most what was sent. That covers its merging, snapshots, pruning and fail-over.
 */
import type { Offset } from '../../../base/ids.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { isComplete } from '../../model/share/completion.ts';
import type { Exchange } from '../../model/share/exchanges.ts';
import type { StateBatch, StateCall } from '../../model/share/facts.ts';
import type { PartitionCase } from './case.ts';
import { whyDeposed } from './explanations.ts';
import { stateDurable, stateFenced } from './properties.ts';

const isFenced = ({ code }: StateCall): boolean =>
  code === errorCode.fencedLeaderEpoch || code === errorCode.fencedStateEpoch;
const isConfirmed = (one: StateCall, before: Exchange): boolean =>
  one.code === 0 && one.at.toUs < before.fromUs;
const mayCount = (one: StateCall, before: Exchange): boolean =>
  !isFenced(one) && one.at.fromUs <= before.toUs;

export function checkState(given: PartitionCase): void {
  const { reads, writes, starts, logs, summaries } = given.partition;
  const existed = ({ at }: { at: Exchange }): boolean => !given.wasDeleted(logs.partition, at.toUs);
  for (const call of [...reads, ...writes].filter(existed)) checkEpochs(given, call);
  for (const { code, stateBatches, hasCommitted, at } of writes)
    if (code === 0 && stateBatches.length > 0 && !hasCommitted)
      given.finds(stateDurable, 'a write was confirmed before it was committed', { shownBy: [at] });
  for (const { startOffset, at } of starts.filter(existed)) {
    const source = summaries.find(
      (one) =>
        one.code === 0 &&
        one.startOffset === startOffset &&
        one.at.fromUs >= at.fromUs &&
        one.at.toUs <= at.toUs,
    );
    checkStart(given, startOffset, at, source?.at);
  }
  for (const read of reads.filter((one) => one.code === 0 && existed(one))) {
    checkStart(given, read.startOffset, read.at, read.at);
    checkBatches(given, read);
  }
}

function checkEpochs(given: PartitionCase, call: StateCall): void {
  const { loads, initializations, coordinator } = given.partition;
  const { at, code, leaderEpoch, stateEpoch } = call;
  const newer =
    loads.find((one) => one.leaderEpoch > leaderEpoch && isConfirmed(one, at)) ??
    initializations.find(
      (one) => stateEpoch >= 0 && one.stateEpoch > stateEpoch && isConfirmed(one, at),
    );
  if (newer) given.atRisk(stateFenced);
  if (newer && code === 0)
    given.finds(
      stateFenced,
      `${at.api} succeeded with leader epoch ${leaderEpoch} and state epoch ${stateEpoch}`,
      {
        shownBy: [newer.at, at],
        excusedBy: whyDeposed(given, coordinator, at),
      },
    );
}

/** `source` is the request that the share coordinator handled. */
function checkStart(given: PartitionCase, start: Offset, at: Exchange, source?: Exchange): void {
  const { coordinator, initializations } = given.partition;
  const writes = [...initializations, ...given.partition.writes];
  given.atRisk(stateDurable);
  const lost = writes.findLast((one) => one.startOffset > start && isConfirmed(one, at));
  if (lost)
    given.finds(stateDurable, `the start offset went back from ${lost.startOffset} to ${start}`, {
      shownBy: [lost.at, at],
      excusedBy: source ? whyDeposed(given, coordinator, source) : null,
    });
  else if (start >= 0 && !writes.some((one) => one.startOffset === start && mayCount(one, at)))
    given.finds(stateDurable, `no leader wrote the start offset ${start}`, { shownBy: [at] });
}

const textOf = (batch: StateBatch | undefined): string =>
  batch ? `state ${batch.deliveryState} with count ${batch.deliveryCount}` : 'nothing';

function checkBatches(given: PartitionCase, { at, startOffset, stateBatches }: StateCall): void {
  const { records, coordinator } = given.partition;
  const returned = new Map<Offset, StateBatch>();
  for (const batch of stateBatches)
    for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++) {
      const isWritten = records
        .get(offset)
        ?.writes.some((one) => textOf(one.batch) === textOf(batch) && mayCount(one.of, at));
      if (!isWritten || offset < startOffset || returned.has(offset))
        given.finds(
          stateDurable,
          `${textOf(batch)} was read, and is ${isWritten ? 'obsolete' : 'in no write'}`,
          { offset, shownBy: [at] },
        );
      returned.set(offset, batch);
    }
  for (const { offset, writes } of records.values()) {
    const read = returned.get(offset);
    if (offset < startOffset || (read && isComplete(read))) continue; // holds
    const lost = writes.findLast(
      ({ batch, of }) =>
        isConfirmed(of, at) &&
        (isComplete(batch) || batch.deliveryCount > (read?.deliveryCount ?? 0)),
    );
    if (lost)
      given.finds(stateDurable, `${textOf(lost.batch)} was stored, and ${textOf(read)} was read`, {
        offset,
        shownBy: [lost.of.at, at],
        excusedBy: whyDeposed(given, coordinator, at),
      });
  }
}
