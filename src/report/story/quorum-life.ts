/** Follows who leads the quorum: the story of violations that concern no record. */
import type { TraceRecord } from '../../harness/trace/record.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Moment } from './moment.ts';

export class QuorumLife {
  readonly moments: Moment[] = [];
  readonly #state: ClusterState;
  #leader: string | null = null;

  constructor(state: ClusterState) {
    this.#state = state;
  }

  see({ atUs, machine, ...entry }: TraceRecord): void {
    if (!('observation' in entry)) return;
    const { kind, role, epoch } = entry.observation;
    if (kind !== 'quorum-state' || role !== 'leader') return;
    const over = this.#leader;
    this.#leader = machine;
    const led = { is: 'quorum-led', machine, epoch: epoch as number, over } as const;
    const machines = over === null ? [machine] : [machine, over];
    this.moments.push({
      place: this.#state.place,
      atUs,
      weight: over === null ? 1 : 5,
      machines,
      ...led,
    });
  }
}
