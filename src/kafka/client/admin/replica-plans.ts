/**
 * Plans the reassignments for a broker that joins or leaves. A plan replaces one replica of a
 * partition at most, keeps the partition on as many racks as it can, and evens out replica counts.
 */
import type { NodeId } from '../../../base/ids.ts';

/** The replicas of a partition, preferred leader first. */
export interface ReplicaPlacement {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly NodeId[];
}

export interface PlannedBroker {
  readonly nodeId: NodeId;
  readonly rack: string | null;
}

/**
 * The partitions that change so that `joining`, which is one of `brokers`, has its share of the
 * replicas (at least one) and of the preferred leaders. Empty if it has its share already.
 */
export function planJoin(
  placements: readonly ReplicaPlacement[],
  brokers: readonly PlannedBroker[],
  joining: NodeId,
): ReplicaPlacement[] {
  const load = new Load(placements, brokers);
  const total = placements.reduce((sum, { replicas }) => sum + replicas.length, 0);
  const share = Math.max(1, Math.floor(total / brokers.length));
  const free = placements.filter(({ replicas }) => !replicas.includes(joining));
  const count = Math.min(free.length, share - load.replicasOn(joining));
  const moves: ReplicaPlacement[] = [];
  // Equal steps through the list give the broker a part of every topic.
  for (let move = 0; move < count; move++) {
    const placement = free[Math.floor((move * free.length) / count)]!;
    const without = (donor: NodeId): NodeId[] => replace(placement.replicas, donor, joining);
    const donor = best(placement.replicas, (one) => [
      load.racksOf(without(one)),
      load.replicasOn(one),
    ]);
    const replicas = without(donor!);
    // The replica that leads the fewest other partitions becomes the preferred leader.
    const isLeader = (one: NodeId): number => Number(one === placement.replicas[0]);
    const leader = best(replicas, (one) => [isLeader(one) - load.leadersOn(one), isLeader(one)])!;
    moves.push(load.move(placement, [leader, ...replicas.filter((one) => one !== leader)]));
  }
  return moves;
}

/**
 * The partitions that change so that `leaving` has no replica. `brokers` may take replicas. A
 * partition that is on all of them loses a replica, unless that is its only one.
 */
export function planDrain(
  placements: readonly ReplicaPlacement[],
  brokers: readonly PlannedBroker[],
  leaving: NodeId,
): ReplicaPlacement[] {
  const load = new Load(placements, brokers);
  const staying = brokers.map(({ nodeId }) => nodeId).filter((one) => one !== leaving);
  return placements.flatMap((placement) => {
    const { replicas } = placement;
    if (!replicas.includes(leaving)) return [];
    const heir = best(
      staying.filter((one) => !replicas.includes(one)),
      (one) => [load.racksOf(replace(replicas, leaving, one)), -load.replicasOn(one)],
    );
    const next =
      heir === undefined
        ? replicas.filter((one) => one !== leaving)
        : replace(replicas, leaving, heir);
    return next.length === 0 ? [] : [load.move(placement, next)];
  });
}

const replace = (replicas: readonly NodeId[], from: NodeId, to: NodeId): NodeId[] =>
  replicas.map((one) => (one === from ? to : one));

/** The first broker with the highest score. The second number of a score breaks ties. */
function best(
  brokers: readonly NodeId[],
  scoreOf: (broker: NodeId) => readonly [number, number],
): NodeId | undefined {
  const scored = brokers.map((broker) => ({ broker, score: scoreOf(broker) }));
  return scored.sort((a, b) => b.score[0] - a.score[0] || b.score[1] - a.score[1])[0]?.broker;
}

/** Replicas and preferred leaders per broker, including the moves planned so far. */
class Load {
  readonly #replicas = new Map<NodeId, number>();
  readonly #leaders = new Map<NodeId, number>();
  readonly #racks: ReadonlyMap<NodeId, string | null>;

  constructor(placements: readonly ReplicaPlacement[], brokers: readonly PlannedBroker[]) {
    this.#racks = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]));
    for (const { replicas } of placements) this.#count(replicas, 1);
  }

  replicasOn(broker: NodeId): number {
    return this.#replicas.get(broker) ?? 0;
  }

  leadersOn(broker: NodeId): number {
    return this.#leaders.get(broker) ?? 0;
  }

  racksOf(replicas: readonly NodeId[]): number {
    return new Set(replicas.map((one) => this.#racks.get(one) ?? null)).size;
  }

  move(from: ReplicaPlacement, replicas: readonly NodeId[]): ReplicaPlacement {
    this.#count(from.replicas, -1);
    this.#count(replicas, 1);
    return { topic: from.topic, partition: from.partition, replicas };
  }

  #count(replicas: readonly NodeId[], by: number): void {
    for (const one of replicas) this.#replicas.set(one, this.replicasOn(one) + by);
    const [leader] = replicas;
    if (leader !== undefined) this.#leaders.set(leader, this.leadersOn(leader) + by);
  }
}
