/** Whether a service commits before its output is safe, judged by the records that it passed on. */

import { prefixLength } from '../../../base/collections.ts';
import type { Micros, Offset } from '../../../base/ids.ts';
import type { End, Item } from '../../../services/flow/end.ts';
import { byId } from '../../../services/flow/match.ts';
import { serviceOf } from '../../../services/story/path.ts';
import type { CommitEvent } from '../../history/observed.ts';
import { writeOf } from '../topic-end.ts';
import { isStored } from './record-trail.ts';
import type { KafkaCase } from './relays.ts';
import { allRelays } from './relays.ts';

/** A correct consumer does it for next to no record, and one with this bug for most. */
const leastShare = 0.2;

/** A record of one topic, and the first write by which the service passed it on. */
export interface Handling {
  readonly record: Item;
  readonly next: Item;
}

export function handlingsOf(given: KafkaCase, service: string, input: End, at: End): Handling[] {
  const relays = byId(allRelays(given, input));
  return [...given.inputs].flatMap(([id, inputs]) => {
    const copies = [...inputs, ...(relays.get(id) ?? []), ...(given.outputs.get(id) ?? [])];
    copies.sort((a, b) => a.origin.atUs - b.origin.atUs);
    const index = copies.findIndex(({ end }) => end === at);
    const next = copies.slice(index + 1).find((one) => serviceOf(given, one) === service);
    return index < 0 || next === undefined ? [] : [{ record: copies[index]!, next }];
  });
}

export interface Habit {
  readonly cause: 'commit-before-output' | 'commit-before-ack';
  /** How long after its commit the output of nine in ten records is safe. */
  readonly exposedUs: Micros;
}

export function commitHabit(
  given: KafkaCase,
  service: string,
  handlings: readonly Handling[],
): Habit | null {
  const { history, observer } = given.context;
  const commits = new Map<string, CommitEvent[]>();
  for (const commit of history.observed.of('commit')) {
    if (!isStored(commit) || observer.processes.of(commit)?.service !== service) continue;
    const rising = commits.get(commit.partition) ?? [];
    if (commit.offset > (rising.at(-1)?.offset ?? -1)) rising.push(commit);
    commits.set(commit.partition, rising);
  }
  let [all, before] = [0, 0];
  const exposed: Micros[] = [];
  for (const { record, next } of handlings) {
    const commit = firstAbove(commits.get(record.sequence) ?? [], record.record.offset);
    if (commit === undefined || commit.transactionalId !== null) continue;
    all++;
    const safeUs = Math.max(writeOf(next)?.respondedUs ?? 0, next.origin.atUs);
    if (commit.atUs < safeUs) exposed.push(safeUs - commit.atUs);
    if (commit.respondedUs <= next.origin.atUs) before++;
  }
  if (all === 0 || exposed.length < leastShare * all) return null;
  return {
    cause: 2 * before > exposed.length ? 'commit-before-output' : 'commit-before-ack',
    exposedUs: exposed.sort((a, b) => a - b)[Math.floor(exposed.length * 0.9)]!,
  };
}

function firstAbove(rising: readonly CommitEvent[], offset: Offset): CommitEvent | undefined {
  return rising[prefixLength(rising, (commit) => commit.offset <= offset)];
}
