import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { msToMicros } from '../../../base/time.ts';
import { whyNotLate } from '../../config/guarantees.ts';
import { apiName, askedEverywhere, wordsByApi } from '../fields.ts';
import { kafkaKind } from '../kind.ts';
import { type Arrival, catchRequestsOf, takeUp } from '../requests.ts';
import { withoutApi } from '../unsupported.ts';

/** Shares of the longest delay, in turn: whatever step follows a request, one of them meets it. */
const percents = [20, 100, 5, 50, 10, 70, 2, 30];

export const stragglers = kafkaKind({
  name: 'stragglers',
  description:
    'one in `oneIn` requests of `api` loses its connection but is still handled, up to `lateMs` later, as behind a proxy that times out. It acts on the requests that a node receives or a client sends',
  story: 'requests to or from % lose their connection and arrive late, for ~',
  harm: 'nothing',
  onRequests: 'scatters',
  fields: {
    api: apiName.default('Produce'),
    oneIn: z.int().min(2).max(1_000).default(3),
    lateMs: z.int().min(1).max(60_000).default(1_000),
  },
  beyond: ({ api }, guarantees) => whyNotLate(guarantees, api),
  generate: (random) => ({
    api: pickOne(askedEverywhere, random),
    oneIn: pickOne([2, 3, 5], random),
    lateMs: pickOne([400, 2_000], random),
  }),
  unsupported: withoutApi,
  inject({ fault: { api, lateMs, oneIn }, machine, context }) {
    const held = new Set<Arrival>();
    const letGo = (arrival: Arrival): void => {
      if (held.delete(arrival)) takeUp(arrival, true);
    };
    let seen = 0;
    let late = 0;
    const release = catchRequestsOf(machine.name, context, (arrival) => {
      if (arrival.request.api.name !== api || seen++ % oneIn !== 0) return false;
      held.add(arrival);
      arrival.request.disconnect();
      const lateUs = (msToMicros(lateMs) * percents[late++ % percents.length]!) / 100;
      arrival.host.timers.after(lateUs, () => letGo(arrival));
      return true;
    });
    return {
      end() {
        release();
        for (const arrival of held) letGo(arrival);
      },
      effect: () => ({ [api]: late }),
    };
  },
  messages: wordsByApi((api) => `delayed % ${api} requests`),
});
