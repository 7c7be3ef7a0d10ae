/** Requests of the case's clients that were refused or not answered. */
import type { TraceRecord } from '../../harness/trace/record.ts';
import type { ClusterState, PartitionState } from '../cluster/state.ts';
import type { Moment } from './moment.ts';
import type { Subject, Wait } from './subject.ts';

type Rpc = Extract<TraceRecord, { is: 'rpc' }>;

/** Whether a client of the case is refused, or not answered, what its operation needs. */
export function isTrouble(entry: Rpc, { waits }: Subject): boolean {
  const isWork = entry.api === 'Produce' || entry.api === 'OffsetCommit';
  const isBad = entry.step === 'failed' || (entry.step === 'heard' && entry.errors.length > 0);
  const { atUs } = entry;
  const isOf = ({ machine, fromUs, untilUs }: Wait): boolean =>
    machine === entry.machine && atUs >= fromUs && atUs <= untilUs;
  return isWork && isBad && waits.some(isOf);
}

export function troubleOf(
  { atUs, machine, api, peer, failure, errors }: Rpc,
  partition: PartitionState | undefined,
  state: ClusterState,
): Moment {
  const server = peer.replace(/:\d+$/, '');
  const at = { place: state.place, atUs, weight: 7, machines: [machine, server] };
  const about = { machine, api, peer: server };
  if (failure !== null) return { ...at, is: 'unanswered', ...about, why: failure };
  const { replicas = [], isr = [] } = partition?.committed ?? {};
  const isShort = errors.some((error) => error.startsWith('NOT_ENOUGH_REPLICAS'));
  const out = isShort ? replicas.filter((node) => !isr.includes(node)) : [];
  const missing = out.map((node) => state.nameOf(node));
  return { ...at, is: 'refused', ...about, why: errors.join(', '), out: missing };
}
