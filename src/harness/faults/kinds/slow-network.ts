import * as z from 'zod';
import { linksOf } from '../controls/link-sets.ts';
import { LinkTally } from '../controls/links.ts';
import { baseKind } from '../kind.ts';

export const slowNetwork = baseKind({
  name: 'slow-network',
  description: "multiplies the latency of the target's links by `factor`",
  story: 'the links of % are slow for ~',
  harm: 'nothing',
  onClients: true,
  fields: { factor: z.int().min(2).max(1000).default(20) },
  generate: (random) => ({ factor: 2 + random.int(100) }),
  inject({ fault: { factor }, machine: { name }, context }) {
    const links = linksOf(name, context);
    const tally = new LinkTally(links);
    for (const link of links) context.links.slow(link, factor);
    return {
      end() {
        tally.close();
        for (const link of links) context.links.endSlow(link, factor);
      },
      effect: () => ({ segmentsSlowed: tally.segments }),
    };
  },
  messages: { segmentsSlowed: 'slowed % segments' },
});
