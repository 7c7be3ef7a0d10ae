import { msToMicros } from '../../../base/time.ts';
import { linksOf, ringFrom } from '../controls/link-sets.ts';
import { LinkTally, obstructionWords } from '../controls/links.ts';
import { obstruct } from '../controls/obstruct.ts';
import { type ActiveFault, baseKind } from '../kind.ts';

export const swizzle = baseKind({
  name: 'swizzle',
  description:
    'clogs the nodes, or the instances of a service, one by one during the first half of the duration, then unclogs them in reverse order',
  story: 'machines are clogged one by one, starting with %',
  harm: 'nothing',
  fields: {},
  inject({ fault, machine: { name }, machines, context }) {
    // Several clients share one sequence; each clogs its own links in its turn.
    const isShared = machines.length > 1 && !context.topology.nodes.includes(name);
    const ring = isShared ? machines : ringFrom(name, context);
    const own = isShared ? [name] : ring;
    const tally = new LinkTally(own.flatMap((node) => linksOf(node, context)));
    const clogged: ActiveFault[] = [];
    const pauseUs = Math.floor(msToMicros(fault.durationMs) / (2 * ring.length));
    let over = false;
    const inTime = (step: number, label: string, act: () => void): void => {
      context.world.schedule(pauseUs * step, label, () => {
        if (!over) act();
      });
    };
    for (const [i, node] of ring.entries()) {
      if (!own.includes(node)) continue;
      const clogNode = (): void => {
        clogged.push(obstruct(linksOf(node, context), 'clog', context));
      };
      inTime(i, `swizzle: clog ${node}`, clogNode);
      const unclogStep = isShared ? 2 * ring.length - 1 - i : ring.length + i;
      inTime(unclogStep, 'swizzle: unclog', () => clogged.pop()?.end());
    }
    return {
      end() {
        over = true;
        for (const one of clogged.splice(0)) one.end();
        tally.close();
      },
      effect: () => tally.obstructions,
    };
  },
  messages: obstructionWords,
});
