/** Faults of single responses, which show how a client handles an unknown or failed outcome. */
import * as z from 'zod';
import type { ActiveFault } from '../../harness/faults/kind.ts';
import { errorCode, errorName } from '../../kafka/protocol/errors.ts';
import { apiName } from '../../kafka-suite/faults/fields.ts';
import * as simulated from '../../kafka-suite/faults/kinds/lost-response.ts';
import type { Peers } from '../node/orders.ts';
import { type FaultContext, together } from './arena.ts';
import { ordered } from './connections.ts';
import { asInTrial, liveKind, type Struck } from './kind.ts';

const codes = new Map(Object.values(errorCode).map((code) => [errorName(code), code]));
const errorNames = [...codes.keys()].filter((name) => name !== 'NONE') as [string, ...string[]];

export const lostResponse = asInTrial(simulated.lostResponse, {
  onClients: true,
  strike: (fault, struck, arena) => lose(fault, fault.responses, struck, arena),
});

/** The former name, with the field `answers`. */
export const lostAnswer = asInTrial(simulated.lostAnswer, {
  onClients: true,
  strike: (fault, struck, arena) => lose(fault, fault.answers, struck, arena),
});

function lose(
  fault: { readonly api?: string | undefined; readonly to: string },
  times: number,
  struck: Struck,
  arena: FaultContext,
): ActiveFault {
  const { api = null, to } = fault;
  if (struck.client !== null || to === 'clients') {
    return ordered(struck, arena, (whose) => ({ does: 'lose-answers', whose, times, api }));
  }
  return together(
    struck.machines.map((machine) => {
      const others = arena.names.filter((name) => name !== machine).map(arena.idOf);
      const whose: Peers = { nodes: others, clients: to === 'everybody' ? 'all' : [] };
      return arena.order(machine, { does: 'lose-answers', whose, times, api });
    }),
  );
}

const errorFields = { api: apiName, error: z.enum(errorNames) };
const count = z.int().min(1).max(1_000_000).default(1);

export const errorResponse = liveKind({
  name: 'error-response',
  does: 'rejects the next `responses` client requests of `api` with `error`, such as `NOT_COORDINATOR`, without handling them',
  onClients: true,
  fields: { ...errorFields, responses: count },
  strike: (fault, struck, arena) => reject(fault, fault.responses, struck, arena),
});

/** The former name, with the field `answers`. */
export const errorAnswer = liveKind({
  name: 'error-answer',
  does: errorResponse.does,
  onClients: true,
  fields: { ...errorFields, answers: count },
  strike: (fault, struck, arena) => reject(fault, fault.answers, struck, arena),
});

function reject(
  { api, error: name }: { readonly api: string; readonly error: string },
  times: number,
  struck: Struck,
  arena: FaultContext,
): ActiveFault {
  const error = codes.get(name)!;
  return ordered(struck, arena, (whose) => ({ does: 'refuse', whose, times, api, error }));
}
