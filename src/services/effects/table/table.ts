/**
 * The table of effects: all that the processes of services have sent or stored so far, in order of
 * time. A row is appended when its request is first seen, and gets its outcome later. Checks,
 * stories and `init` query the rows.
 */

import type { ServiceContext } from '../../context.ts';
import { oncePer } from '../../flow/end.ts';
import { callsIn, hasOwnCalls, plainCall } from '../decoding/adapters.ts';
import type { Effects } from '../effects.ts';
import { HttpDecoder } from '../http/decoder.ts';
import { isRead, type Store, type Write } from '../writes.ts';
import type { Call } from './call.ts';
import type { EffectRow } from './row.ts';
import { CallRow, WriteRow } from './rows.ts';

const storedRows = oncePer((_: Effects): EffectRow[] => []);

export function addRow({ effects }: ServiceContext, row: EffectRow): void {
  storedRows(effects).push(row);
}

/** Only the calls of services have rows. */
function rowsOfCall({ processes }: ServiceContext, server: string, call: Call): EffectRow[] {
  const service = processes.of(call.origin)?.service;
  return service === undefined ? [] : [new CallRow(Object.assign(call, { server, service }))];
}

export function addCall(context: ServiceContext, server: string, call: Call): void {
  storedRows(context.effects).push(...rowsOfCall(context, server, call));
}

export function addWrite(context: ServiceContext, store: Store, write: Write): void {
  // The commands on a collection are calls, which also show an update that changed nothing.
  const isOfCall = context.declared.get(store.name)?.watches === 'collection';
  addRow(context, new WriteRow(store, write, isOfCall || isRead(write)));
}

/** The `calls` of a database, which has appended its rows itself. */
export const storedCalls = (server: string, _: unknown, { effects }: ServiceContext): Call[] =>
  storedRows(effects).flatMap(({ call }) => (call?.server === server ? call : []));

/** A custom dependency with `calls` or `protocol` is asked for its calls at each query. */
export function tableOf(context: ServiceContext): readonly EffectRow[] {
  const stored = storedRows(context.effects);
  const custom = [...context.declared].flatMap(([name, one]) => (hasOwnCalls(one) ? name : []));
  if (custom.length === 0) return stored;
  return [
    ...stored.filter(({ call }) => call === undefined || !custom.includes(call.server)),
    ...custom.flatMap((server) =>
      ownCallsOf(context, server).flatMap((call) => rowsOfCall(context, server, plainCall(call))),
    ),
  ].sort((a, b) => a.origin.atUs - b.origin.atUs);
}

function ownCallsOf(context: ServiceContext, server: string): Call[] {
  const dependency = context.declared.get(server)!;
  const own = context.effects.traffic.connections.filter((one) => one.server === server);
  if (own.length === 0 && !(dependency.watches && context.dependencies.has(server))) return [];
  const connections = hasAllCalls(context) ? own.map(({ exchanges }) => exchanges) : [];
  return (
    dependency.calls?.(server, connections, context) ??
    connections.flatMap((exchanges) => callsIn(new HttpDecoder(server), server, exchanges))
  );
}

/** It keeps its result, so call it only when the trial has ended. */
export const finalTableOf = oncePer(tableOf);

/** False if some calls to caches and HTTP servers are missing. Their writes are still listed. */
export const hasAllCalls = ({ effects }: ServiceContext): boolean => effects.traffic.bytesLeft >= 0;
