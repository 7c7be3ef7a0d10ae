import * as z from 'zod';
import { drawOne } from '../../../base/draw.ts';
import type { AnswerLoss } from '../../../sim/node.ts';
import { counterparts } from '../../arena/link-sets.ts';
import { type Catcher, machineOfPeer, unanswered } from '../../arena/requests.ts';
import { apiName, wordsByApi } from '../fields.ts';
import { faultKind } from '../kind.ts';

export const lostAnswer = faultKind({
  name: 'lost-answer',
  does:
    'the next `answers` of the target `to` `nodes`, `clients` or `everybody` are lost after the work ' +
    'was done: in their place both ends get a reset. With `api` only answers of that API',
  seen: 'answers of % are lost after the work was done',
  harm: 'nothing',
  onClients: 'own',
  onRequests: 'loses',
  fields: {
    api: apiName.optional(),
    answers: z.int().min(1).max(1_000).default(1),
    to: z.enum(['nodes', 'clients', 'everybody']).default('clients'),
  },
  draw(random, api) {
    const answers = 1 + random.int(drawOne([1, 5, 30], random));
    const to = drawOne(['nodes', 'clients', 'everybody'] as const, random);
    // An API says by itself who asks.
    return { answers, to: api === undefined ? to : 'everybody' };
  },
  strike({ fault, machine: { name }, arena }) {
    const node = arena.world.network.node(name)!;
    const peers = new Set(counterparts(name, fault.to, arena));
    const loss: AnswerLoss = { peers, left: fault.answers, lost: 0 };
    const effect = () => ({ [fault.api ?? 'answersLost']: loss.lost });
    if (fault.api !== undefined)
      return { end: arena.requests.catch(name, losing(fault.api, loss)), effect };
    node.answerLosses.add(loss);
    return { end: () => node.answerLosses.delete(loss), effect };
  },
  words: {
    answersLost: 'lost % answers, and reset their connections',
    ...wordsByApi((api) => `lost % answers of ${api}`),
  },
});

/** The network knows no APIs: such answers are lost where the node gives them. */
const losing =
  (api: string, loss: AnswerLoss): Catcher =>
  (arrival) => {
    const { request, handle } = arrival;
    if (request.api.name !== api || loss.left === 0) return false;
    if (!loss.peers.has(machineOfPeer(request.session.peer))) return false;
    loss.left--;
    const lose = (): void => {
      loss.lost++;
      request.disconnect();
    };
    handle(unanswered(arrival, lose));
    return true;
  };
