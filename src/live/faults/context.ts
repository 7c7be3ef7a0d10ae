import type { NodeId } from '../../base/ids.ts';
import type { ActiveFault, Effect } from '../../harness/faults/kind.ts';
import type { Keeper } from '../keeper.ts';
import type { LiveMachine } from '../machines/machine.ts';
import type { Order } from '../node/orders.ts';

/** The operations that fault injection can perform on a live (not simulated) cluster. */
export interface FaultContext {
  readonly keeper: Keeper;
  /** The names of all brokers. */
  readonly names: readonly string[];
  machine(name: string): LiveMachine;
  idOf(name: string): NodeId;
  /**
   * Tells a broker to misbehave as `order` describes, such as by delaying or rejecting requests,
   * until the returned fault is ended.
   */
  order(machine: string, order: Order): ActiveFault;
  /** Moves the partition's leadership to another in-sync replica, without stopping a broker. */
  moveLeader(partition: string): Promise<void>;
  /** The `__consumer_offsets` partition that stores the group. */
  partitionOfGroup(group: string): string;
  /** The `__transaction_state` partition that stores the transactional id. */
  partitionOfTransactions(transactionalId: string): string;
}

/** Combines several active faults into one fault, which ends them all and sums their counters. */
export function together(parts: readonly ActiveFault[]): ActiveFault {
  return {
    end() {
      for (const part of parts) part.end();
    },
    effect() {
      const sums: Record<string, number> = {};
      for (const part of parts) {
        for (const [name, count] of Object.entries(part.effect())) {
          sums[name] = (sums[name] ?? 0) + count;
        }
      }
      return sums satisfies Effect;
    },
  };
}
