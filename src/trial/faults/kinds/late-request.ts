import * as z from 'zod';
import { drawOne } from '../../../base/draw.ts';
import { type Arrival, takeUp } from '../../arena/requests.ts';
import { whyNotLate } from '../../guarantees/guarantees.ts';
import { apiName, askedEverywhere, wordsByApi } from '../fields.ts';
import { faultKind } from '../kind.ts';

export const lateRequest = faultKind({
  name: 'late-request',
  does:
    'the next `requests` of `api` that reach the target are taken up only when the fault ends, ' +
    'while other connections go on; with `hangsUp` theirs is closed at once, so that who asked ' +
    'asks again and overtakes itself',
  seen: 'requests to % are held for up to ~',
  harm: 'nothing',
  onRequests: 'holds',
  fields: {
    api: apiName.default('Produce'),
    requests: z.int().min(1).max(1_000).default(1),
    hangsUp: z.boolean().default(false),
  },
  beyond: ({ api }, guarantees) => whyNotLate(guarantees, api),
  draw: (random) => ({
    api: drawOne(askedEverywhere, random),
    requests: drawOne([1, 1, 2, 5], random),
    hangsUp: random.int(2) === 0,
  }),
  strike({ fault: { api, requests, hangsUp }, machine, arena }) {
    const held: Arrival[] = [];
    const release = arena.requests.catch(machine.name, (arrival) => {
      if (arrival.request.api.name !== api || held.length === requests) return false;
      held.push(arrival);
      if (hangsUp) arrival.request.disconnect();
      return true;
    });
    return {
      end() {
        release();
        for (const arrival of held) takeUp(arrival, hangsUp);
      },
      effect: () => ({ [api]: held.length }),
    };
  },
  words: wordsByApi((api) => `held % requests of ${api}`),
});
