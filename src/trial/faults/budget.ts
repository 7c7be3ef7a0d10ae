/**
 * The budget while a trial runs: what a fault needs is checked when it hits, since only then can
 * it be known who has caught up with what was destroyed before. It goes by partitions: each keeps
 * a replica in sync that has lost nothing and that nothing stops, so that others may be hit
 * again and again while one is still recovering.
 */
import type { NodeId } from '../../base/ids.ts';
import { destroysData, type Harm } from '../../harness/faults/harm.ts';
import type { FaultBudget, Skip } from '../../harness/faults/rules.ts';
import type { FaultContext } from '../../kafka-services/faults/context.ts';
import { sparesVoter } from '../../kafka-suite/config/guarantees.ts';
import type { AnyFaultKind } from '../../kafka-suite/faults/kind.ts';
import type { ClusterView } from '../../kafka-suite/model/cluster-view.ts';
import type { ClusterHealth } from '../../kafka-suite/model/health.ts';
import type { ClusterTopology } from '../../kafka-suite/model/topology.ts';
import { type Fault, kindOf } from './registry.ts';

const overBudget = (label: string, reason: string = label): Skip => ({
  label: `beyond the budget while ${label}`,
  reason: `it would exceed the fault budget: ${reason}`,
});

export class Budget implements FaultBudget {
  readonly #health: ClusterHealth;
  readonly #view: ClusterView;
  readonly #topology: ClusterTopology;
  readonly #kinds: readonly AnyFaultKind[];
  /** Voters whose disks were replaced: they vote no more. */
  readonly #replaced = new Set<string>();
  /** Faults in force that may cost something, and the machines that they affect. */
  readonly #inForce = new Map<Fault, readonly string[]>();
  /** Machines whose data was destroyed, and that have not caught up since. */
  readonly #bereft = new Set<string>();
  /** Faults in force by which brokers' registrations come late. */
  readonly #lateRegistrations = new Set<Fault>();

  /** `kinds`: those that the scenario brings. */
  constructor(
    { health, view, topology }: Pick<FaultContext, 'health' | 'view' | 'topology'>,
    kinds: readonly AnyFaultKind[] = [],
  ) {
    this.#health = health;
    this.#view = view;
    this.#topology = topology;
    this.#kinds = kinds;
  }

  injected(fault: Fault, machines: readonly string[]): void {
    if (!this.#concerns(machines)) return;
    const { harm, onRequests } = kindOf(fault, this.#kinds);
    if (delays(onRequests) && 'api' in fault && fault.api === 'BrokerRegistration')
      this.#lateRegistrations.add(fault);
    if (harm !== 'nothing') this.#inForce.set(fault, machines);
    if (destroysData(harm)) for (const machine of machines) this.#bereft.add(machine);
    if (takesVote(harm)) for (const machine of machines) this.#replaced.add(machine);
  }

  ended(fault: Fault): void {
    this.#inForce.delete(fault);
    this.#lateRegistrations.delete(fault);
  }

  /** Why the budget does not allow this fault now; null when it does. */
  unmetNeed(fault: Fault, machines: readonly string[]): Skip | null {
    const { needs } = fault;
    if (!this.#concerns(machines)) return null;
    if (!machines.some((machine) => this.#health.isInUse(machine))) {
      const reason = `${machines[0]} is not in the cluster at that time`;
      return { label: reason, reason };
    }
    if (kindOf(fault, this.#kinds).harm === 'replaces-disk' && needs !== 'nothing') {
      const replaced = new Set([...this.#replaced, ...machines]);
      const { voters, spareControllers = [], machineOf } = this.#topology;
      const isController = (name: string) => [...voters, ...spareControllers].includes(name);
      if (spareControllers.length > 0 && machines.some(isController))
        return overBudget('the voters may change', 'a voter change may rely on this controller');
      // Configured voters with empty disks could also form a quorum of their own.
      const breaks = (set: readonly string[]): boolean => {
        const lost = set.filter((voter) => replaced.has(voter)).length;
        return lost > 0 && !sparesVoter(set.length, lost);
      };
      if (breaks(voters) || breaks(this.#view.voters?.map(machineOf) ?? []))
        return overBudget(
          'so many other voters have new disks',
          'too many voters have replaced disks',
        );
    }
    if (needs === 'nothing' || (needs === 'recovered' && this.#hasRecovered())) return null;
    // That of a dead process counts as an unclean return, and costs the living one its eligibility.
    if (this.#lateRegistrations.size > 0)
      return overBudget('registrations come late', 'broker registrations are delayed');
    if (needs !== 'healthy')
      return this.#missingCopy(machines) ?? this.#secondDamage(fault, machines);
    const threat = this.#threat(destroysData) ?? this.#threat((harm) => harm === 'ends-process');
    if (threat !== null)
      return overBudget(`${threat.kind} is in force`, `${threat.kind} is active`);
    const obstacle = this.#health.obstacle();
    return obstacle === null ? null : overBudget(obstacle);
  }

  /** The cluster loses nothing with a machine that is none of its nodes. */
  #concerns(machines: readonly string[]): boolean {
    return machines.some((machine) => this.#topology.nodes.includes(machine));
  }

  /**
   * Each partition of these machines must have other replicas in sync, all of which are there and
   * stopped by no fault in force. One that is not there stands in the ISR by virtue of what it was,
   * until it registers again: if the good one were fenced meanwhile, those that lost all would be
   * left as the ISR. So no good one is hit together with such a one either. One of the others
   * must stay, whether a reassignment ends or is taken back.
   */
  #missingCopy(machines: readonly string[]): Skip | null {
    const { machineOf } = this.#topology;
    const endangered = new Set(machines);
    for (const injection of this.#inForce.values())
      for (const name of injection) endangered.add(name);
    const isPresent = (node: NodeId): boolean => this.#health.isPresent(node);
    const isSafe = (node: NodeId): boolean => !endangered.has(machineOf(node)) && isPresent(node);
    for (const { partition, replicas, isr, adding, removing } of this.#view.partitions.values()) {
      if (!replicas.some((node) => machines.includes(machineOf(node)))) continue;
      const others = isr.filter((node) => !machines.includes(machineOf(node)));
      const stays = (node: NodeId): boolean => !adding.includes(node) && !removing.includes(node);
      const affected = isr.filter((node) => !others.includes(node));
      const takesGoodOne = affected.length > 1 && !affected.every(isPresent);
      if (!others.some(stays) || !others.every(isSafe) || takesGoodOne)
        return overBudget(
          `others may lack ${partition}`,
          `${partition} has no other safe in-sync replica`,
        );
    }
    return null;
  }

  /**
   * A damaged replica can rejoin the ISR before its damage is found. Two of them could then hold
   * the only copies of an acknowledged record.
   */
  #secondDamage(fault: Fault, machines: readonly string[]): Skip | null {
    const damages = (one: Fault): boolean => kindOf(one, this.#kinds).harm === 'damages-records';
    if (!damages(fault)) return null;
    const { machineOf } = this.#topology;
    const active = [...this.#inForce].flatMap(([one, names]) => (damages(one) ? names : []));
    const isTarget = (node: NodeId): boolean => machines.includes(machineOf(node));
    const isDamaged = (node: NodeId): boolean =>
      !isTarget(node) && (active.includes(machineOf(node)) || this.#health.isDamaged(node));
    for (const { partition, replicas } of this.#view.partitions.values())
      if (replicas.some(isTarget) && replicas.some(isDamaged))
        return overBudget(`another replica of ${partition} may be damaged`);
    return null;
  }

  /** Whether all that was destroyed is replaced. Who has caught up once is asked no more. */
  #hasRecovered(): boolean {
    if (this.#threat(destroysData) !== null) return false;
    for (const machine of this.#bereft)
      if (this.#hasCaughtUp(machine)) this.#bereft.delete(machine);
    return this.#bereft.size === 0;
  }

  /** In sync in every partition that it has: not by virtue of what it was before. */
  #hasCaughtUp(machine: string): boolean {
    for (const { replicas, isr } of this.#view.partitions.values()) {
      const node = replicas.find((replica) => this.#topology.machineOf(replica) === machine);
      if (node === undefined) continue;
      if (!isr.includes(node) || !this.#health.isPresent(node)) return false;
    }
    return true;
  }

  /** A fault in force of such harm, which may yet do what it is there for. */
  #threat(isMeant: (harm: Harm) => boolean): Fault | null {
    for (const fault of this.#inForce.keys())
      if (isMeant(kindOf(fault, this.#kinds).harm)) return fault;
    return null;
  }
}

const delays = (onRequests: AnyFaultKind['onRequests']): boolean =>
  onRequests === 'holds' || onRequests === 'scatters';

const takesVote = (harm: Harm): boolean => harm === 'replaces-disk' || harm === 'destroys-disk';
