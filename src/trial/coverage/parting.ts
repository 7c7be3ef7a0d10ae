/**
 * Measures how far the replicas of a partition have diverged, at each leader change, ISR change and
 * truncation. It counts the leader epochs of a replica's uncommitted records, and the other
 * replicas whose uncommitted records end in another epoch. Most trials reach one epoch and no
 * diverged replica. Bugs need more divergence, so `ordeal hunt` prefers plans with new counts.
 */
import { getOrCreate } from '../../base/collections.ts';
import type { LeaderEpoch, NodeId, Offset, Uuid } from '../../base/ids.ts';
import type { Observation } from '../../kafka/observation.ts';

/** A run of consecutive log records with the same leader epoch. `end` is exclusive. */
interface Run {
  readonly epoch: LeaderEpoch;
  end: Offset;
}

interface Logs {
  committed: Offset;
  /** Each replica's log as ranges of one leader epoch each. Committed ranges are dropped. */
  readonly runs: Map<NodeId, Run[]>;
}

interface Where {
  readonly topicId: Uuid;
  readonly partition: string;
  readonly node: NodeId;
}

/** The cap on the counts of epochs and diverged replicas. Higher counts add no new coverage. */
const most = 3;

export class Parting {
  readonly #partitions = new Map<string, Logs>();

  /**
   * Tracks the replicas' logs. At a leader change, ISR change or truncation, returns a coverage
   * label for how far they have diverged. Returns null otherwise, or if all is committed.
   */
  observe(observation: Observation): string | null {
    if (!('partition' in observation)) return null;
    switch (observation.kind) {
      case 'batch-appended': {
        const { leaderEpoch, lastOffset } = observation;
        append(this.#runsOf(observation), leaderEpoch, lastOffset + 1);
        return null;
      }
      case 'high-watermark': {
        const logs = this.#logsOf(observation);
        if (observation.role === 'leader')
          logs.committed = Math.max(logs.committed, observation.highWatermark);
        return null;
      }
      case 'log-opened':
        cut(this.#runsOf(observation), observation.end);
        return null;
      case 'log-deleted':
        this.#logsOf(observation).runs.delete(observation.node);
        return null;
      case 'log-truncated': {
        const told = this.#tell(observation, 'cut');
        cut(this.#runsOf(observation), observation.to);
        return told;
      }
      case 'leader-started':
        return this.#tell(observation, 'leads');
      case 'follower-started':
        return this.#tell(observation, 'follows');
      case 'isr-changed':
        return this.#tell(observation, 'isr');
      default:
        return null;
    }
  }

  #tell(where: Where, when: string): string | null {
    const { node } = where;
    const { committed, runs } = this.#logsOf(where);
    const open = (of: NodeId): Run[] => {
      const own = runs.get(of) ?? [];
      while (own.length > 0 && own[0]!.end <= committed) own.shift();
      return own;
    };
    const epochs = open(node).length;
    const last = open(node).at(-1)?.epoch;
    let others = 0;
    for (const other of runs.keys()) {
      const theirs = open(other).at(-1)?.epoch;
      if (other !== node && theirs !== undefined && theirs !== last) others++;
    }
    if (epochs + others === 0) return null;
    return `${when}: ${Math.min(epochs, most)} open epochs, ${Math.min(others, most)} parted`;
  }

  #logsOf({ topicId, partition }: Where): Logs {
    const name = `${topicId} ${partition}`;
    return getOrCreate(this.#partitions, name, () => ({ committed: 0, runs: new Map() }));
  }

  #runsOf(where: Where): Run[] {
    const { node } = where;
    const { runs, committed } = this.#logsOf(where);
    const own = getOrCreate(runs, node, () => []);
    while (own.length > 1 && own[0]!.end <= committed) own.shift();
    return own;
  }
}

function append(runs: Run[], epoch: LeaderEpoch, end: Offset): void {
  const last = runs.at(-1);
  if (last?.epoch === epoch) last.end = end;
  else runs.push({ epoch, end });
}

/** Truncates `runs` at offset `to`. Each run starts where the previous run ends. */
function cut(runs: Run[], to: Offset): void {
  while (runs.length > 1 && runs.at(-2)!.end >= to) runs.pop();
  const last = runs.at(-1);
  if (last !== undefined) last.end = Math.min(last.end, to);
}
