/**
 * All kinds of fault that a live cluster can be met by, and the schema of one. A new kind is an
 * object and two lines here.
 */
import * as z from 'zod';
import type { ActiveFault } from '../../harness/faults/kind.ts';
import { acceptedKindNames } from '../../trial/faults/registry.ts';
import { errorResponse, lostResponse } from './answers.ts';
import { clog, disconnect, isolate, lag, oneWayPartition } from './connections.ts';
import type { FaultContext } from './context.ts';
import { fullDisk } from './full-disk.ts';
import type { Affected } from './kind.ts';
import { moveLeader } from './move-leader.ts';
import { crash, pause, restart } from './processes.ts';

const kinds = [
  crash,
  pause,
  restart,
  isolate,
  oneWayPartition,
  clog,
  lag,
  disconnect,
  lostResponse,
  errorResponse,
  fullDisk,
  moveLeader,
] as const;

export const liveFaultSchema = z.discriminatedUnion('kind', [
  crash.schema,
  pause.schema,
  restart.schema,
  isolate.schema,
  oneWayPartition.schema,
  clog.schema,
  lag.schema,
  disconnect.schema,
  lostResponse.schema,
  errorResponse.schema,
  fullDisk.schema,
  moveLeader.schema,
]);

export type LiveFault = z.output<typeof liveFaultSchema>;
/** A fault on a live cluster. The fault reference lists the kinds and targets. */
export type LiveFaultInput = z.input<typeof liveFaultSchema>;

/** Any kind, its parameters unknown. */
export interface AnyLiveKind {
  readonly name: string;
  readonly description: string;
  readonly onClients?: boolean;
  inject(
    fault: LiveFault,
    affected: Affected,
    faultContext: FaultContext,
  ): ActiveFault | Promise<ActiveFault>;
}

export const liveKinds = kinds as unknown as readonly AnyLiveKind[];

const byName = new Map(liveKinds.map((kind) => [kind.name, kind]));

export const liveKindOf = ({ kind }: LiveFault): AnyLiveKind => byName.get(kind)!;

/** Why a kind of fault cannot be had here although it exists; null for all others. */
export function simulationOnly(kind: unknown): string | null {
  const known: readonly unknown[] = acceptedKindNames;
  if (byName.has(String(kind)) || !known.includes(kind)) return null;
  const names = liveKinds.map(({ name }) => name).join(', ');
  return `${kind} is available only in a simulated cluster: use it in a scenario. A live cluster supports ${names}`;
}
