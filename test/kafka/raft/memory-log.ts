/**
 * A raft log of readable entries in memory, for tests of the state machine. Its "records" are JSON.
 * All of it survives a crash of the process; of a power loss, what was flushed.
 */
import type { LeaderEpoch, NodeId, Offset, Uuid } from '../../../src/base/ids.ts';
import type { EpochEnd } from '../../../src/kafka/log/rules.ts';
import type { LeaderChange } from '../../../src/kafka/raft/control-records.ts';
import type { RaftLog } from '../../../src/kafka/raft/raft-log.ts';
import { configuredVoters, type VoterSet } from '../../../src/kafka/raft/voters/voter-set.ts';

export interface Entry {
  readonly epoch: LeaderEpoch;
  readonly text: string;
  readonly voters?: Omit<VoterSet, 'directories'> & { directories: [NodeId, Uuid][] };
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function decodeEntries(records: Uint8Array): (Entry & { offset: Offset })[] {
  return records.length === 0 ? [] : JSON.parse(decoder.decode(records));
}

export class MemoryLog implements RaftLog {
  readonly startOffset = 0;
  readonly startEpoch = 0;
  readonly latestSnapshot = null;
  readonly entries: Entry[] = [];
  readonly #configured: VoterSet;

  constructor(voters: readonly NodeId[]) {
    this.#configured = configuredVoters(voters.map((nodeId) => ({ nodeId, host: '', port: 0 })));
  }

  readSnapshot(): null {
    return null;
  }

  restartAt(): void {
    throw new Error('this log has no snapshots');
  }

  get endOffset(): Offset {
    return this.entries.length;
  }

  get latestEpoch(): LeaderEpoch {
    return this.entries.at(-1)?.epoch ?? 0;
  }

  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd {
    const end = this.entries.findLastIndex((entry) => entry.epoch <= epoch) + 1;
    return end === 0
      ? { leaderEpoch: -1, endOffset: -1 }
      : { leaderEpoch: (this.entries[end - 1] as Entry).epoch, endOffset: end };
  }

  /** `maxBytes` counts entries here. */
  read(from: Offset, maxBytes: number): Uint8Array {
    const entries = this.entries
      .slice(from, from + maxBytes)
      .map((entry, index) => ({ ...entry, offset: from + index }));
    return encoder.encode(JSON.stringify(entries));
  }

  appendAsFollower(records: Uint8Array): boolean {
    for (const { offset, ...entry } of decodeEntries(records)) {
      if (offset < this.endOffset) continue;
      if (offset > this.endOffset) return false;
      this.entries.push(entry);
    }
    return true;
  }

  append(epoch: LeaderEpoch, text: string): Offset {
    this.entries.push({ epoch, text });
    return this.endOffset - 1;
  }

  appendLeaderChange(epoch: LeaderEpoch, change: LeaderChange): void {
    this.entries.push({
      epoch,
      text: `leader ${change.leaderId} by ${change.grantingVoters.join('+')}`,
    });
  }

  appendVoters(epoch: LeaderEpoch, set: VoterSet): void {
    const all = [...set.directories];
    this.entries.push({
      epoch,
      text: `voters ${all.map(([id, at]) => `${id}@${at}`).join(' ')}`,
      voters: { ...set, directories: all },
    });
  }

  truncateTo(offset: Offset): void {
    this.entries.length = Math.min(this.entries.length, offset);
  }

  get voters(): VoterSet {
    return this.#votersBelow(this.endOffset);
  }

  get previousVoters(): VoterSet | null {
    const { offset } = this.voters;
    return offset < 0 ? null : this.#votersBelow(offset);
  }

  #votersBelow(end: Offset): VoterSet {
    const set = this.entries.findLast(({ voters }, at) => voters && at < end)?.voters;
    return set ? { ...set, directories: new Map(set.directories) } : this.#configured;
  }
}
