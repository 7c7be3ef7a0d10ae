/** Faults of single responses, which show how a client handles an unknown or failed outcome. */
import * as z from 'zod';
import type { ActiveFault } from '../../harness/faults/kind.ts';
import { errorCode, errorName } from '../../kafka/protocol/errors.ts';
import { apiName } from '../../kafka-suite/faults/fields.ts';
import * as simulated from '../../kafka-suite/faults/kinds/lost-response.ts';
import type { Peers } from '../node/orders.ts';
import { ordered } from './connections.ts';
import { type FaultContext, together } from './context.ts';
import { type Affected, asInTrial, liveKind } from './kind.ts';

const codes = new Map(Object.values(errorCode).map((code) => [errorName(code), code]));
const errorNames = [...codes.keys()].filter((name) => name !== 'NONE') as [string, ...string[]];

export const lostResponse = asInTrial(simulated.lostResponse, {
  onClients: true,
  inject: (fault, affected, faultContext) => lose(fault, fault.responses, affected, faultContext),
});

function lose(
  fault: { readonly api?: string | undefined; readonly to: string },
  times: number,
  affected: Affected,
  faultContext: FaultContext,
): ActiveFault {
  const { api = null, to } = fault;
  if (affected.client !== null || to === 'clients') {
    return ordered(affected, faultContext, (whose) => ({
      does: 'lose-answers',
      whose,
      times,
      api,
    }));
  }
  return together(
    affected.machines.map((machine) => {
      const others = faultContext.names.filter((name) => name !== machine).map(faultContext.idOf);
      const whose: Peers = { nodes: others, clients: to === 'everybody' ? 'all' : [] };
      return faultContext.order(machine, { does: 'lose-answers', whose, times, api });
    }),
  );
}

const errorFields = { api: apiName, error: z.enum(errorNames) };
const count = z.int().min(1).max(1_000_000).default(1);

export const errorResponse = liveKind({
  name: 'error-response',
  description:
    'rejects the next `responses` client requests of `api` with `error`, such as `NOT_COORDINATOR`, without handling them',
  onClients: true,
  fields: { ...errorFields, responses: count },
  inject: (fault, affected, faultContext) => reject(fault, fault.responses, affected, faultContext),
});

function reject(
  { api, error: name }: { readonly api: string; readonly error: string },
  times: number,
  affected: Affected,
  faultContext: FaultContext,
): ActiveFault {
  const error = codes.get(name)!;
  return ordered(affected, faultContext, (whose) => ({ does: 'refuse', whose, times, api, error }));
}
