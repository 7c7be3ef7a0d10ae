import { ringFrom } from '../controls/link-sets.ts';
import { obstructionWords } from '../controls/links.ts';
import { halves, separate } from '../controls/obstruct.ts';
import { baseKind } from '../kind.ts';

export const split = baseKind({
  name: 'split',
  description:
    "partitions the nodes into two halves, with the target in the first. On a client or service, it partitions the target's half of the instances from the other instances and the brokers",
  story: 'the network splits in two for ~, with % on one side',
  harm: 'nothing',
  fields: {},
  inject({ machine: { name }, machines, context }) {
    const ring = ringFrom(name, context);
    const [first, second] = halves(ring);
    const { nodes, servers } = context.topology;
    if (nodes.includes(name)) return separate(first, second, context);
    if (machines.length === 1) return separate(first, [...second, ...servers], context);
    // Several targets form one side together.
    const others = ring.filter((other) => !machines.includes(other));
    return separate([name], [...others, ...servers], context);
  },
  messages: obstructionWords,
});
