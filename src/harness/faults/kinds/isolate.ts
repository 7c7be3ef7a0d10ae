import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { counterparts, linksBetween } from '../controls/link-sets.ts';
import { obstructionWords } from '../controls/links.ts';
import { obstruct } from '../controls/obstruct.ts';
import { baseKind } from '../kind.ts';

export const isolate = baseKind({
  name: 'isolate',
  description:
    'partitions the target in both directions. `from` selects the peers: `brokers`, `nodes`, `clients` or `everybody`',
  story: '% is|are cut off for ~',
  harm: 'nothing',
  onClients: true,
  unseats: true,
  fields: { from: z.enum(['brokers', 'nodes', 'clients', 'everybody']).default('nodes') },
  generate: (random) => ({ from: pickOne(['brokers', 'nodes', 'everybody'] as const, random) }),
  inject({ fault, machine: { name }, context }) {
    const others = counterparts(name, fault.from, context);
    const links = [
      ...linksBetween(others, [name], context),
      ...linksBetween([name], others, context),
    ];
    return obstruct(links, 'block', context);
  },
  messages: obstructionWords,
});
