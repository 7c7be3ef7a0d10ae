import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { msToMicros } from '../../../base/time.ts';
import { counterparts, linksBetween } from '../controls/link-sets.ts';
import { LinkTally, obstructionWords } from '../controls/links.ts';
import { obstruct } from '../controls/obstruct.ts';
import { type ActiveFault, baseKind } from '../kind.ts';

export const flappingLink = baseKind({
  name: 'flapping-link',
  description:
    "the target's links go down and up every `periodMs`. `from` selects the peers: `brokers`, `nodes` or `everybody`",
  story: 'the links of % flap for ~',
  harm: 'nothing',
  onClients: true,
  fields: {
    periodMs: z.int().min(20).max(60_000).default(500),
    from: z.enum(['brokers', 'nodes', 'everybody']).default('nodes'),
  },
  generate: (random) => ({
    periodMs: 20 + random.int(pickOne([200, 2_000], random)),
    from: pickOne(['brokers', 'nodes', 'everybody'] as const, random),
  }),
  inject({ fault: { periodMs, from }, machine: { name }, context }) {
    const others = counterparts(name, from, context);
    const links = [
      ...linksBetween(others, [name], context),
      ...linksBetween([name], others, context),
    ];
    const tally = new LinkTally(links);
    let blocked: ActiveFault | null = null;
    let over = false;
    const flap = (): void => {
      if (over) return;
      if (blocked === null) blocked = obstruct(links, 'block', context);
      else {
        blocked.end();
        blocked = null;
      }
      context.world.schedule(msToMicros(periodMs), `link of ${name} flaps`, flap);
    };
    flap();
    return {
      end() {
        over = true;
        blocked?.end();
        tally.close();
      },
      effect: () => tally.obstructions,
    };
  },
  messages: obstructionWords,
});
