/** The faults of a trial, and which of them may be why something happened. */
import type { ClusterState, FaultRecord } from '../cluster/state.ts';
import type { Moment } from './moment.ts';
import type { Subject } from './subject.ts';

/** Of so few all matter: a smallest plan has no other. */
const few = 3;
/** A fault that ended longer ago explains nothing. */
const longestAfterUs = 30_000_000;

interface Affected {
  readonly fault: FaultRecord;
  readonly role: string;
  readonly place: number;
  endUs: number;
}

export class Causes {
  readonly #faults: Affected[] = [];
  readonly #subject: Subject;
  readonly #state: ClusterState;

  constructor(subject: Subject, state: ClusterState) {
    this.#subject = subject;
    this.#state = state;
  }

  /** Called before what the fault does is seen. */
  see(fault: FaultRecord): void {
    const { step, id, atUs } = fault;
    if (step === 'begins') {
      const role = this.#roleOf(fault.machines ?? []);
      const { place } = this.#state;
      this.#faults.push({ fault, role, place, endUs: Number.POSITIVE_INFINITY });
    }
    const begun = this.#faults.findLast((one) => one.fault.id === id);
    if (step === 'ends' && begun !== undefined) begun.endUs = atUs;
  }

  /**
   * For each moment the last fault before it that hit a machine concerned, and the last of each
   * machine that was left behind; each is told once. Where there are few, all are.
   */
  of(moments: readonly Moment[]): Moment[] {
    const all = this.#faults.length > few ? [] : this.#faults;
    const causes = new Map(all.map((fault) => [fault.fault.id, told(fault, 6)]));
    for (const moment of moments) {
      const { atUs, machines, weight } = moment;
      const left = leftBehind(moment).map((machine) => this.#lastOn([machine], atUs));
      for (const cause of [this.#lastOn(machines, atUs), ...left]) {
        if (cause === undefined) continue;
        const { id } = cause.fault;
        causes.set(id, told(cause, Math.max(causes.get(id)?.weight ?? 0, weight)));
      }
    }
    return [...causes.values()];
  }

  #roleOf([machine, ...others]: readonly string[]): string {
    if (machine === undefined || others.length > 0) return '';
    const { partition, group } = this.#subject;
    const { controller, partitions, groups } = this.#state;
    if (partition === null) return machine === controller ? 'the active controller' : '';
    if (group !== null && groups.get(group)?.coordinator === machine)
      return `coordinator of ${group}`;
    const isLeader = partitions.get(partition)?.replicas.get(machine)?.role === 'leader';
    return isLeader ? `leader of ${partition}` : '';
  }

  #lastOn(machines: readonly string[], atUs: number): Affected | undefined {
    return this.#faults.findLast(
      ({ fault, endUs }) =>
        fault.atUs <= atUs &&
        endUs + longestAfterUs >= atUs &&
        fault.machines?.some((machine) => machines.includes(machine)),
    );
  }
}

/** Replicas that miss what the moment is about: something has kept them from it. */
function leftBehind(moment: Moment): readonly string[] {
  if (moment.is === 'acknowledged') return moment.lack;
  return moment.is === 'refused' ? moment.out : [];
}

function told({ fault, role, place }: Affected, weight: number): Moment {
  const { atUs, kind, story, machines = [], durationMs = 0 } = fault;
  const about = { kind, machines, role, durationMs, ...(story && { story }) };
  return { place, atUs, weight, is: 'fault', step: 'begins', ...about };
}
