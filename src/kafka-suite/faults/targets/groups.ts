/** Targets that mean several machines at once. */
import { plainTarget } from '../../../harness/faults/targets/target.ts';
import type { Stage, TargetKind } from './target.ts';

export const allBrokers = plainTarget<Stage>('all brokers', {
  means: 'every broker',
  many: true,
  resolve: ({ topology }) => topology.brokers,
  candidates: (topology) => topology.brokers,
  generated: true,
});

export const allNodes = plainTarget<Stage>('all nodes', {
  means: 'every broker and controller',
  many: true,
  resolve: ({ topology }) => topology.nodes,
  candidates: (topology) => topology.nodes,
  generated: true,
});

const prefix = 'rack ';

export const rack: TargetKind = {
  form: `${prefix}<name>`,
  means: 'the brokers of the rack',
  many: true,
  match: (text) => (text.startsWith(prefix) ? text.slice(prefix.length) : null),
  names: ({ topology }) => [...topology.racks.keys()],
  resolve: (name, { topology }) => topology.racks.get(name) ?? [],
  candidates: (name, topology) => topology.racks.get(name) ?? [],
  generate({ topology }, random) {
    const names = [...topology.racks.keys()];
    return names.length === 0 ? null : `${prefix}${names[random.int(names.length)]}`;
  },
};
