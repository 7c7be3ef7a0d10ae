/**
 * Consumer groups as their coordinators show them: how many members each has, and at rest or not.
 */
import { getOrCreate } from '../base/collections.ts';
import type { Observation } from '../kafka/observation.ts';

export interface GroupState {
  readonly name: string;
  readonly protocol: 'classic' | 'consumer';
  /** The generation, or the epoch of a group whose broker assigns. */
  readonly generation: number;
  readonly members: number;
  /** Every member has what it is to have. */
  readonly isStable: boolean;
}

interface Classic {
  readonly generation: number;
  readonly members: number;
}

interface Consumers {
  epoch: number;
  readonly members: Map<string, { epoch: number; isRevoking: boolean }>;
}

export class GroupsView {
  readonly #classic = new Map<string, Classic>();
  readonly #consumers = new Map<string, Consumers>();

  observe(observation: Observation): void {
    switch (observation.kind) {
      case 'group-generation': {
        const { group, generation, members } = observation;
        if (generation < 0) this.#classic.delete(group);
        else this.#classic.set(group, { generation, members: members.length });
        return;
      }
      case 'group-epoch':
        if (observation.epoch < 0) this.#consumers.delete(observation.group);
        else this.#consumersOf(observation.group).epoch = observation.epoch;
        return;
      case 'member-assigned': {
        const { group, memberId, epoch, revoking } = observation;
        const { members } = this.#consumersOf(group);
        if (epoch < 0) members.delete(memberId);
        else members.set(memberId, { epoch, isRevoking: revoking.length > 0 });
        return;
      }
      default:
        return;
    }
  }

  get names(): readonly string[] {
    return [...new Set([...this.#classic.keys(), ...this.#consumers.keys()])].sort();
  }

  all(): GroupState[] {
    return this.names.map((name) => this.#state(name));
  }

  #state(name: string): GroupState {
    const consumers = this.#consumers.get(name);
    if (consumers === undefined) {
      const { generation, members } = this.#classic.get(name)!;
      return { name, protocol: 'classic', generation, members, isStable: true };
    }
    const members = [...consumers.members.values()];
    return {
      name,
      protocol: 'consumer',
      generation: consumers.epoch,
      members: members.length,
      isStable: members.every(({ epoch, isRevoking }) => epoch === consumers.epoch && !isRevoking),
    };
  }

  #consumersOf(group: string): Consumers {
    return getOrCreate(this.#consumers, group, () => ({ epoch: -1, members: new Map() }));
  }
}
