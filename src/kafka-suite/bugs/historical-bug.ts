/**
 * Defines a bug that can be injected. Brokers and clients make their critical decisions through
 * replaceable functions, called rules, and a bug is a set of wrong rules, such as Kafka once had.
 * `registry.ts` lists the bugs. A bug is tested by an ordinary trial of a built-in scenario, whose
 * cluster or clients use the wrong rules.
 */

import type { NodeRules } from '../../kafka/broker/node-rules.ts';
import { type BrokerRules, kafkaBrokerRules } from '../../kafka/broker/rules.ts';
import { type ClientRules, clientRules } from '../../kafka/client/rules.ts';
import { type ControllerRules, kafkaControllerRules } from '../../kafka/controller/rules.ts';
import { type ClassicRules, kafkaClassicRules } from '../../kafka/group/classic/rules.ts';
import { type ConsumerRules, kafkaConsumerRules } from '../../kafka/group/consumer/rules.ts';
import { type GroupRules, kafkaGroupRules } from '../../kafka/group/rules.ts';
import { kafkaLogRules, type LogRules } from '../../kafka/log/rules.ts';
import { kafkaRaftRules, type RaftRules } from '../../kafka/raft/rules.ts';
import { kafkaReplicationRules, type ReplicationRules } from '../../kafka/replication/rules.ts';
import { kafkaShareRules, type ShareRules } from '../../kafka/share/rules.ts';
import { kafkaTransactionRules, type TransactionRules } from '../../kafka/transaction/rules.ts';

/** The faulty decision functions (rules) that make up a bug, by module. All others stay correct. */
export interface WrongRules {
  readonly replication?: Partial<ReplicationRules>;
  readonly log?: Partial<LogRules>;
  readonly controller?: Partial<ControllerRules>;
  readonly raft?: Partial<RaftRules>;
  readonly broker?: Partial<BrokerRules>;
  readonly group?: Partial<GroupRules>;
  readonly classic?: Partial<ClassicRules>;
  readonly consumer?: Partial<ConsumerRules>;
  readonly share?: Partial<ShareRules>;
  readonly transaction?: Partial<TransactionRules>;
  readonly client?: Partial<ClientRules>;
}

export interface HistoricalBug {
  /** The bug's KIP or KAFKA id. A suffix distinguishes the parts of one issue. */
  readonly id: string;
  /**
   * The Kafka release that fixed the bug, or `current` if it is not fixed. For a bug that Kafka
   * never had, the name of the system that had it, or `synthetic` if it is invented.
   */
  readonly until: string;
  /** What went wrong, in one sentence. */
  readonly sentence: string;
  /** The guarantee that the bug broke. */
  readonly promise: string;
  readonly rules: WrongRules;
  /** The built-in scenarios that reach the buggy code. Omitted if the `swarm` scenario does. */
  readonly scenarios?: readonly string[];
  /**
   * Set if this bug is harmless alone, because a second safeguard masks it: the id of the bug that
   * disables that safeguard. A third, combined bug injects both.
   */
  readonly coveredBy?: string;
  /** For a bug that combines several others, the ids of those bugs. */
  readonly together?: readonly string[];
  /**
   * Set if no trial can detect the bug. `why` is the reason, and `test` names the test that shows
   * the bug instead. That test uses this bug's `rules`, and fails if they never decide differently
   * from the correct rules.
   */
  readonly unseen?: { readonly why: string; readonly test: string };
}

/** Combines the wrong rules of several bugs, for bugs that are masked when injected alone. */
export function together(
  facts: Omit<HistoricalBug, 'rules' | 'together'>,
  parts: readonly HistoricalBug[],
): HistoricalBug {
  const rules: Record<string, object> = {};
  for (const part of parts) {
    for (const [room, wrong] of Object.entries(part.rules)) {
      rules[room] = { ...rules[room], ...wrong };
    }
  }
  return { ...facts, rules, together: parts.map(({ id }) => id) };
}

/**
 * Returns all decision functions (rules) of nodes and clients, with those in `wrong` swapped in.
 */
export function swapped(wrong: WrongRules): { nodes: Partial<NodeRules>; clients: ClientRules } {
  return {
    nodes: {
      replication: { ...kafkaReplicationRules, ...wrong.replication },
      log: { ...kafkaLogRules, ...wrong.log },
      controller: { ...kafkaControllerRules, ...wrong.controller },
      raft: { ...kafkaRaftRules, ...wrong.raft },
      broker: { ...kafkaBrokerRules, ...wrong.broker },
      group: { ...kafkaGroupRules, ...wrong.group },
      classic: { ...kafkaClassicRules, ...wrong.classic },
      consumer: { ...kafkaConsumerRules, ...wrong.consumer },
      share: { ...kafkaShareRules, ...wrong.share },
      transaction: { ...kafkaTransactionRules, ...wrong.transaction },
    },
    clients: { ...clientRules, ...wrong.client },
  };
}
