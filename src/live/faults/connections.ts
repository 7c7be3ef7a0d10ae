/** Faults between brokers, and between brokers and clients: what a bad network does. */
import * as z from 'zod';
import { clog as clogInTrial } from '../../harness/faults/kinds/clog.ts';
import { isolate as isolateInTrial } from '../../harness/faults/kinds/isolate.ts';
import { oneWayPartition as oneWayInTrial } from '../../harness/faults/kinds/one-way-partition.ts';
import type { Order, Peers } from '../node/orders.ts';
import { type FaultContext, together } from './context.ts';
import { type Affected, asInTrial, liveKind } from './kind.ts';

type Whom = 'brokers' | 'nodes' | 'clients' | 'everybody';

export const isolate = asInTrial(isolateInTrial, {
  onClients: true,
  inject: ({ from }, affected, faultContext) =>
    hold(affected, from, { in: true, out: true }, faultContext),
});

export const clog = asInTrial(clogInTrial, {
  onClients: true,
  inject: (_, affected, faultContext) =>
    hold(affected, 'everybody', { in: true, out: true }, faultContext),
});

export const oneWayPartition = asInTrial(oneWayInTrial, {
  inject: ({ direction, from }, affected, faultContext) =>
    hold(
      affected,
      from,
      { in: direction === 'inbound', out: direction === 'outbound' },
      faultContext,
    ),
});

export const lag = liveKind({
  name: 'lag',
  description:
    'delays each request and each response of the target by `lagMs`. `bytesPerSecond` also limits the bandwidth. On a broker it acts on the requests of all clients',
  onClients: true,
  fields: {
    lagMs: z.int().min(0).max(60_000).default(500),
    bytesPerSecond: z.int().min(100).max(1_000_000_000).optional(),
  },
  inject: ({ lagMs, bytesPerSecond = null }, affected, faultContext) =>
    ordered(affected, faultContext, (whose) => ({ does: 'lag', whose, lagMs, bytesPerSecond })),
});

export const disconnect = liveKind({
  name: 'disconnect',
  description:
    "closes the target's connections, and closes new ones at their first request. On a broker it acts on the connections of all clients",
  onClients: true,
  fields: {},
  inject: (_, affected, faultContext) =>
    ordered(affected, faultContext, (whose) => ({ does: 'cut', whose })),
});

/** An order at each machine hit about all its clients; about one client, at every broker. */
export function ordered(
  { machines, client }: Affected,
  faultContext: FaultContext,
  order: (whose: Peers) => Order,
) {
  const whose: Peers = { nodes: [], clients: client === null ? 'all' : [client] };
  return together(machines.map((machine) => faultContext.order(machine, order(whose))));
}

/**
 * A connection between brokers is held where it was accepted: requests to the target, and the
 * answers to what it asked, come in; its answers, and its own requests, go out.
 */
function hold(
  { machines, client }: Affected,
  from: Whom,
  ways: { readonly in: boolean; readonly out: boolean },
  faultContext: FaultContext,
) {
  const held = (at: string, whose: Peers, requests: boolean, answers: boolean) =>
    faultContext.order(at, { does: 'hold', whose, requests, answers });
  if (client !== null) {
    const whose: Peers = { nodes: [], clients: [client] };
    return together(machines.map((machine) => held(machine, whose, ways.in, ways.out)));
  }
  const ofNodes = from !== 'clients';
  const ofClients = from === 'clients' || from === 'everybody';
  return together(
    machines.flatMap((machine) => {
      const others = ofNodes ? faultContext.names.filter((name) => name !== machine) : [];
      const own: Peers = { nodes: [faultContext.idOf(machine)], clients: [] };
      const whose: Peers = {
        nodes: others.map(faultContext.idOf),
        clients: ofClients ? 'all' : [],
      };
      return [
        held(machine, whose, ways.in, ways.out),
        ...others.map((other) => held(other, own, ways.out, ways.in)),
      ];
    }),
  );
}
