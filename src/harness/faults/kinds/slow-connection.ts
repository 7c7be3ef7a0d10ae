import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { msToMicros } from '../../../base/time.ts';
import { baseKind } from '../kind.ts';

export const slowConnection = baseKind({
  name: 'slow-connection',
  description:
    "adds `lagMs` of latency in both directions to one of the target's connections. `nth` selects it, most recently used first",
  story: 'a connection of % is slow for ~',
  harm: 'nothing',
  onClients: true,
  fields: {
    nth: z.int().min(1).max(1_000).default(1),
    lagMs: z.int().min(1).max(60_000).default(500),
  },
  generate: (random) => ({
    nth: 1 + random.int(30),
    lagMs: 1 + random.int(pickOne([50, 3_000], random)),
  }),
  inject({ fault: { nth, lagMs }, machine: { name }, context }) {
    const open = [...context.world.network.node(name)!.ends]
      .filter(({ state }) => state === 'open')
      .sort((a, b) => b.lastUse - a.lastUse);
    const chosen = open[(nth - 1) % Math.max(1, open.length)];
    const ends = chosen === undefined ? [] : [chosen, chosen.other!];
    const lagUs = msToMicros(lagMs);
    const lagged = (): number => ends.reduce((sum, end) => sum + end.segmentsLagged, 0);
    const before = lagged();
    let after: number | null = null;
    for (const end of ends) end.lagUs += lagUs;
    return {
      end() {
        for (const end of ends) end.lagUs -= lagUs;
        after = lagged();
      },
      effect: () => ({ segmentsSlowed: (after ?? lagged()) - before }),
    };
  },
  messages: { segmentsSlowed: 'slowed % segments of one connection' },
});
