import type { NodeId } from '../../base/ids.ts';
import type { ActiveFault, Effect } from '../../harness/faults/kind.ts';
import type { Keeper } from '../keeper.ts';
import type { LiveMachine } from '../machines/machine.ts';
import type { Order } from '../node/orders.ts';

/** A live cluster, as faults may act on it. */
export interface FaultContext {
  readonly keeper: Keeper;
  /** All brokers, by name. */
  readonly names: readonly string[];
  machine(name: string): LiveMachine;
  idOf(name: string): NodeId;
  /** Puts an order in force at a machine. */
  order(machine: string, order: Order): ActiveFault;
  /** Has another replica in sync lead the partition, while all live. */
  moveLeader(partition: string): Promise<void>;
  /** The partition in which a group is kept. */
  partitionOfGroup(group: string): string;
  /** The one in which the transactions of a transactional id are kept. */
  partitionOfTransactions(transactionalId: string): string;
}

/** Several that end together, their counts added up. */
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
