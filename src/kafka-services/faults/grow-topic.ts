import * as z from 'zod';
import type { ClusterTopology } from '../../kafka-suite/model/topology.ts';
import { loadMachine } from '../load/load.ts';
import { trialKind } from './context.ts';

export const growTopic = trialKind({
  name: 'grow-topic',
  description:
    'the target `load` adds `partitions` partitions to its `topic`, and writes to them. Topics of the same size that no service reads grow with it. It has no effect if a service reads any topic without a group, or has a changelog: such a service may rely on the count',
  story: '% adds partitions to its topic',
  harm: 'nothing',
  notGenerated: 'it belongs to the service mix',
  fields: { topic: z.string().min(1).max(249), partitions: z.int().min(1).max(64).default(2) },
  unsupported({ topic }, { name }, topology) {
    if (name !== loadMachine) return `only the load adds partitions: target ${loadMachine}`;
    const isLoaded = (topology as ClusterTopology).loadTopics?.includes(topic);
    return isLoaded ? null : `the load does not write to ${topic}: set topic to one of its topics`;
  },
  inject({ fault: { topic, partitions }, context }) {
    const added = context.content.load?.grow(topic, partitions);
    return { end() {}, effect: () => ({ partitions: added?.() ?? 0 }) };
  },
  messages: { partitions: 'added % partitions' },
});
