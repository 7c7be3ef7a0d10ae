import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { counterparts, linksBetween } from '../controls/link-sets.ts';
import { obstructionWords } from '../controls/links.ts';
import { obstruct } from '../controls/obstruct.ts';
import { baseKind } from '../kind.ts';

export const oneWayPartition = baseKind({
  name: 'one-way-partition',
  description:
    "blocks the target's `inbound` or `outbound` traffic, as set by `direction`. `from` selects the peers: `nodes`, `clients` or `everybody`",
  story: 'the links of % are blocked in one direction for ~',
  harm: 'nothing',
  onClients: true,
  unseats: true,
  fields: {
    direction: z.enum(['inbound', 'outbound']).default('inbound'),
    from: z.enum(['nodes', 'clients', 'everybody']).default('nodes'),
  },
  generate: (random) => ({
    direction: pickOne(['inbound', 'outbound'] as const, random),
    from: pickOne(['nodes', 'clients', 'everybody'] as const, random),
  }),
  inject({ fault, machine: { name }, context }) {
    const others = counterparts(name, fault.from, context);
    const links =
      fault.direction === 'inbound'
        ? linksBetween(others, [name], context)
        : linksBetween([name], others, context);
    return obstruct(links, 'block', context);
  },
  messages: obstructionWords,
});
