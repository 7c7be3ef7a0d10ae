import * as z from 'zod';
import { drawOne } from '../../../base/draw.ts';
import { msToMicros } from '../../../base/time.ts';
import { type Arrival, takeUp } from '../../arena/requests.ts';
import { whyNotLate } from '../../guarantees/guarantees.ts';
import { apiName, askedEverywhere, wordsByApi } from '../fields.ts';
import { faultKind } from '../kind.ts';

/** Shares of the longest delay, in turn: whatever step follows a request, one of them meets it. */
const percents = [20, 100, 5, 50, 10, 70, 2, 30];

export const stragglers = faultKind({
  name: 'stragglers',
  does:
    'of the requests of `api` that reach the target one in `oneIn` loses its connection, and is ' +
    'taken up all the same, each after a time of its own of up to `lateMs`: as behind a proxy ' +
    'that gives up too early',
  seen: 'requests to % are given up and arrive late, for ~',
  harm: 'nothing',
  onRequests: 'scatters',
  fields: {
    api: apiName.default('Produce'),
    oneIn: z.int().min(2).max(1_000).default(3),
    lateMs: z.int().min(1).max(60_000).default(1_000),
  },
  beyond: ({ api }, guarantees) => whyNotLate(guarantees, api),
  draw: (random) => ({
    api: drawOne(askedEverywhere, random),
    oneIn: drawOne([2, 3, 5], random),
    lateMs: drawOne([400, 2_000], random),
  }),
  strike({ fault: { api, lateMs, oneIn }, machine, arena }) {
    const held = new Set<Arrival>();
    const letGo = (arrival: Arrival): void => {
      if (held.delete(arrival)) takeUp(arrival, true);
    };
    let seen = 0;
    let late = 0;
    const release = arena.requests.catch(machine.name, (arrival) => {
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
  words: wordsByApi((api) => `made % requests of ${api} late`),
});
