/** Machines of the scenario's own, by what they run. */

import type { Topology } from '../topology.ts';
import type { BaseTarget } from './target.ts';

function ownTarget(
  word: string,
  kind: Pick<BaseTarget, 'means' | 'many'> & {
    choose(machines: readonly string[]): readonly string[];
  },
): BaseTarget {
  const prefix = `${word} `;
  const machinesOf = (name: string, { own }: Topology): readonly string[] => own.get(name) ?? [];
  return {
    form: `${prefix}<process>`,
    means: kind.means,
    many: kind.many,
    match: (text) =>
      /^\w+ [a-z0-9-]+$/.test(text) && text.startsWith(prefix) ? text.slice(prefix.length) : null,
    names: ({ topology }) => [...topology.own.keys()],
    resolve: (name, { topology }) => kind.choose(machinesOf(name, topology)),
    candidates: machinesOf,
    generate({ topology }, random) {
      const names = [...topology.own.keys()];
      return names.length === 0 ? null : `${prefix}${names[random.int(names.length)]}`;
    },
  };
}

export const anyOwn = ownTarget('a', {
  means: 'the last instance of that entry of `machines`',
  many: false,
  choose: (machines) => machines.slice(-1),
});

export const everyOwn = ownTarget('every', {
  means: 'all instances of that entry of `machines`',
  many: true,
  choose: (machines) => machines,
});
