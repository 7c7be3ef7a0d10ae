/** Which records are wanted, and where they are: what search and filters leave of a timeline. */
import { prefixLength } from '../../base/collections.ts';
import { traceInWords } from '../trace.ts';
import type { PageRecord } from './record.ts';
import { observedInWords } from './service-events.ts';

export const sorts = {
  cluster: { title: 'Cluster', of: ['observation'] },
  faults: { title: 'Faults and processes', of: ['fault', 'process', 'phase', 'note'] },
  clients: { title: 'Clients and services', of: ['client', 'observed'] },
  messages: { title: 'Requests', of: ['rpc'] },
  logs: { title: 'Log lines', of: ['log'] },
  disks: { title: 'Disks', of: ['disk'] },
} as const satisfies Record<string, { title: string; of: readonly PageRecord['is'][] }>;

export type Sort = keyof typeof sorts;
export const sortNames = Object.keys(sorts) as Sort[];

export interface Wanted {
  readonly sorts: ReadonlySet<Sort>;
  /** Empty: any. */
  readonly machine: string;
  readonly partition: string;
  readonly group: string;
  readonly text: string;
}

export const everything: Wanted = {
  sorts: new Set<Sort>(['cluster', 'faults', 'clients', 'messages', 'logs']),
  machine: '',
  partition: '',
  group: '',
  text: '',
};

export function inWords(record: PageRecord): string {
  if (record.is === 'client') return record.what;
  return record.is === 'observed' ? observedInWords(record) : traceInWords(record);
}

export function wantedBy(wanted: Wanted): (record: PageRecord) => boolean {
  const { machine, partition, group } = wanted;
  const kinds = new Set<string>([...wanted.sorts].flatMap((sort) => sorts[sort].of));
  const text = wanted.text.trim().toLowerCase();
  return (record) =>
    kinds.has(record.is) &&
    (machine === '' || concerns(record, machine)) &&
    (partition === '' || partitionOf(record) === partition) &&
    (group === '' || groupOf(record) === group) &&
    (text === '' || `${record.machine} ${inWords(record)}`.toLowerCase().includes(text));
}

function concerns(record: PageRecord, machine: string): boolean {
  if (record.machine === machine) return true;
  if (record.is === 'rpc') return record.peer.startsWith(`${machine}:`);
  return record.is === 'fault' && record.machines?.includes(machine) === true;
}

function partitionOf(record: PageRecord): unknown {
  if (record.is === 'client') return record.partition;
  if (record.is === 'observed') return record.observed.partition;
  return record.is === 'observation' ? record.observation.partition : null;
}

function groupOf(record: PageRecord): unknown {
  if (record.is === 'observed') return record.observed.group;
  return record.is === 'observation' ? record.observation.group : null;
}

/** The place in `matches` of the first that is at or after `place` among the records. */
export function matchFrom(matches: readonly number[], place: number): number {
  return prefixLength(matches, (match) => match < place);
}
