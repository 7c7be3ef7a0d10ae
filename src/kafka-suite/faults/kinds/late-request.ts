import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { whyNotLate } from '../../config/guarantees.ts';
import { apiName, askedEverywhere, wordsByApi } from '../fields.ts';
import { kafkaKind } from '../kind.ts';
import { type Arrival, catchRequestsOf, takeUp } from '../requests.ts';
import { withoutApi } from '../unsupported.ts';

export const lateRequest = kafkaKind({
  name: 'late-request',
  description:
    'holds the next `requests` requests of `api` until the fault ends: those that a node receives, or those that a client sends. With `hangsUp` the connection closes at once, so a retry overtakes the original',
  story: 'requests to or from % are held for up to ~',
  harm: 'nothing',
  onRequests: 'holds',
  fields: {
    api: apiName.default('Produce'),
    requests: z.int().min(1).max(1_000).default(1),
    hangsUp: z.boolean().default(false),
  },
  beyond: ({ api }, guarantees) => whyNotLate(guarantees, api),
  generate: (random) => ({
    api: pickOne(askedEverywhere, random),
    requests: pickOne([1, 1, 2, 5], random),
    hangsUp: random.int(2) === 0,
  }),
  unsupported: withoutApi,
  inject({ fault: { api, requests, hangsUp }, machine, context }) {
    const held: Arrival[] = [];
    const release = catchRequestsOf(machine.name, context, (arrival) => {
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
  messages: wordsByApi((api) => `held % ${api} requests`),
});
