import { ringFrom } from '../controls/link-sets.ts';
import { obstructionWords } from '../controls/links.ts';
import { halves, separate } from '../controls/obstruct.ts';
import { withoutInstances } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';
import { everyOwn } from '../targets/own.ts';

export const bridge = baseKind({
  name: 'bridge',
  description:
    'like `split`, but the target still reaches both halves. On a service with at least 2 instances, the other instances form the halves and the brokers join the second',
  story: 'the network splits in two for ~, and only % reaches both sides',
  harm: 'nothing',
  fields: {},
  unsupported: ({ target }, machine) =>
    withoutInstances(2, machine) ??
    (everyOwn.match(target) === null
      ? null
      : `only one machine can be the bridge: target ${machine.name}`),
  inject({ machine: { name }, context }) {
    const [first, second] = halves(ringFrom(name, context).slice(1));
    const { nodes, servers } = context.topology;
    return separate(first, nodes.includes(name) ? second : [...second, ...servers], context);
  },
  messages: obstructionWords,
});
