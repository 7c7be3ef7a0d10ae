/** Faults between brokers, and between brokers and clients: what a bad network does. */
import * as z from 'zod';
import { clog as clogInTrial } from '../../harness/faults/kinds/clog.ts';
import { isolate as isolateInTrial } from '../../harness/faults/kinds/isolate.ts';
import { oneWayPartition as oneWayInTrial } from '../../harness/faults/kinds/one-way-partition.ts';
import type { Order, Peers } from '../node/orders.ts';
import { type FaultContext, together } from './arena.ts';
import { asInTrial, liveKind, type Struck } from './kind.ts';

type Whom = 'brokers' | 'nodes' | 'clients' | 'everybody';

export const isolate = asInTrial(isolateInTrial, {
  onClients: true,
  strike: ({ from }, struck, arena) => hold(struck, from, { in: true, out: true }, arena),
});

export const clog = asInTrial(clogInTrial, {
  onClients: true,
  strike: (_, struck, arena) => hold(struck, 'everybody', { in: true, out: true }, arena),
});

export const oneWayPartition = asInTrial(oneWayInTrial, {
  strike: ({ direction, from }, struck, arena) =>
    hold(struck, from, { in: direction === 'inbound', out: direction === 'outbound' }, arena),
});

export const lag = liveKind({
  name: 'lag',
  does: 'delays each request and each response of the target by `lagMs`. `bytesPerSecond` also limits the bandwidth. On a broker it acts on the requests of all clients',
  onClients: true,
  fields: {
    lagMs: z.int().min(0).max(60_000).default(500),
    bytesPerSecond: z.int().min(100).max(1_000_000_000).optional(),
  },
  strike: ({ lagMs, bytesPerSecond = null }, struck, arena) =>
    ordered(struck, arena, (whose) => ({ does: 'lag', whose, lagMs, bytesPerSecond })),
});

export const disconnect = liveKind({
  name: 'disconnect',
  does: "closes the target's connections, and closes new ones at their first request. On a broker it acts on the connections of all clients",
  onClients: true,
  fields: {},
  strike: (_, struck, arena) => ordered(struck, arena, (whose) => ({ does: 'cut', whose })),
});

/** The former name. */
export const cut = liveKind({
  ...disconnect,
  name: 'cut',
  strike: (fault, struck, arena) =>
    disconnect.strike({ ...fault, kind: 'disconnect' }, struck, arena),
});

/** An order at each machine struck about all its clients; about one client, at every broker. */
export function ordered(
  { machines, client }: Struck,
  arena: FaultContext,
  order: (whose: Peers) => Order,
) {
  const whose: Peers = { nodes: [], clients: client === null ? 'all' : [client] };
  return together(machines.map((machine) => arena.order(machine, order(whose))));
}

/**
 * A connection between brokers is held where it was accepted: requests to the target, and the
 * answers to what it asked, come in; its answers, and its own requests, go out.
 */
function hold(
  { machines, client }: Struck,
  from: Whom,
  ways: { readonly in: boolean; readonly out: boolean },
  arena: FaultContext,
) {
  const held = (at: string, whose: Peers, requests: boolean, answers: boolean) =>
    arena.order(at, { does: 'hold', whose, requests, answers });
  if (client !== null) {
    const whose: Peers = { nodes: [], clients: [client] };
    return together(machines.map((machine) => held(machine, whose, ways.in, ways.out)));
  }
  const ofNodes = from !== 'clients';
  const ofClients = from === 'clients' || from === 'everybody';
  return together(
    machines.flatMap((machine) => {
      const others = ofNodes ? arena.names.filter((name) => name !== machine) : [];
      const own: Peers = { nodes: [arena.idOf(machine)], clients: [] };
      const whose: Peers = { nodes: others.map(arena.idOf), clients: ofClients ? 'all' : [] };
      return [
        held(machine, whose, ways.in, ways.out),
        ...others.map((other) => held(other, own, ways.out, ways.in)),
      ];
    }),
  );
}
