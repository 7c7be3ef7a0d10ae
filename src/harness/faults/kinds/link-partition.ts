import * as z from 'zod';
import { linksBetween } from '../controls/link-sets.ts';
import { obstructionWords } from '../controls/links.ts';
import { obstruct } from '../controls/obstruct.ts';
import { baseKind } from '../kind.ts';

export const linkPartition = baseKind({
  name: 'link-partition',
  description: 'partitions the target from the machine `to`. All other machines still reach both',
  story: 'one link of % is down for ~',
  harm: 'nothing',
  notGenerated: '`bridge` and `majority-ring` already partition single links',
  onClients: true,
  fields: { to: z.string().min(1).max(300) },
  unsupported({ to }, { name }, { nodes, clients }) {
    const others = [...nodes, ...clients].filter((other) => other !== name);
    return others.includes(to)
      ? null
      : `to must be another machine (${others.join(', ')}), not "${to}"`;
  },
  inject({ fault, machine: { name }, context }) {
    const { nodes, clients } = context.topology;
    const others = [...nodes, ...clients].filter((other) => other === fault.to && other !== name);
    const links = [
      ...linksBetween(others, [name], context),
      ...linksBetween([name], others, context),
    ];
    return obstruct(links, 'block', context);
  },
  messages: obstructionWords,
});
