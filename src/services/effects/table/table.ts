/**
 * The table of effects: all that the processes of services have sent or stored so far, in order of
 * time. A row is appended when its request is first seen, and gets its outcome later. Checks,
 * stories and `init` query the rows.
 */

import type { ServiceContext } from '../../context/context.ts';
import { oncePer } from '../../context/end.ts';
import type { Effects } from '../../observed/effects.ts';
import { isRead, type Store, type Write } from '../../observed/writes.ts';
import type { Call } from './call.ts';
import type { EffectRow } from './row.ts';
import { CallRow, WriteRow } from './rows.ts';

const storedRows = oncePer((_: Effects): EffectRow[] => []);

export function addRow({ effects }: ServiceContext, row: EffectRow): void {
  storedRows(effects).push(row);
}

/** Only the calls of services have rows. */
export function addCall(context: ServiceContext, server: string, call: Call): void {
  const service = context.processes.of(call.origin)?.service;
  if (service !== undefined) addRow(context, new CallRow(Object.assign(call, { server, service })));
}

export function addWrite(context: ServiceContext, store: Store, write: Write): void {
  // The commands on a collection are calls, which also show an update that changed nothing.
  const isOfCall = context.declared.get(store.name)?.watches === 'collection';
  addRow(context, new WriteRow(store, write, isOfCall || isRead(write)));
}

export const tableOf = ({ effects }: ServiceContext): readonly EffectRow[] => storedRows(effects);

/** False if some calls to caches and HTTP servers are missing. Their writes are still listed. */
export const hasAllCalls = ({ effects }: ServiceContext): boolean => effects.traffic.bytesLeft >= 0;
