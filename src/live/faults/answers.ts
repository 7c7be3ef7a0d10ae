/** Faults of single answers, by which a client shows what it does in doubt. */
import * as z from 'zod';
import { errorCode, errorName } from '../../kafka/protocol/errors.ts';
import { apiName } from '../../trial/faults/fields.ts';
import { lostAnswer as lostInTrial } from '../../trial/faults/kinds/lost-answer.ts';
import type { Peers } from '../node/orders.ts';
import { together } from './arena.ts';
import { ordered } from './connections.ts';
import { asInTrial, liveKind } from './kind.ts';

const codes = new Map(Object.values(errorCode).map((code) => [errorName(code), code]));
const errorNames = [...codes.keys()].filter((name) => name !== 'NONE') as [string, ...string[]];

export const lostAnswer = asInTrial(lostInTrial, {
  onClients: true,
  strike({ answers: times, api = null, to }, struck, arena) {
    const { machines, client } = struck;
    if (client !== null || to === 'clients') {
      return ordered(struck, arena, (whose) => ({ does: 'lose-answers', whose, times, api }));
    }
    return together(
      machines.map((machine) => {
        const others = arena.names.filter((name) => name !== machine).map(arena.idOf);
        const whose: Peers = { nodes: others, clients: to === 'everybody' ? 'all' : [] };
        return arena.order(machine, { does: 'lose-answers', whose, times, api });
      }),
    );
  },
});

export const errorAnswer = liveKind({
  name: 'error-answer',
  does: 'the next `answers` requests of clients for `api` are not carried out, and answered by `error`, such as `NOT_COORDINATOR`',
  onClients: true,
  fields: {
    api: apiName,
    error: z.enum(errorNames),
    answers: z.int().min(1).max(1_000_000).default(1),
  },
  strike: ({ api, error, answers: times }, struck, arena) =>
    ordered(struck, arena, (whose) => ({
      does: 'refuse',
      whose,
      times,
      api,
      error: codes.get(error)!,
    })),
});
