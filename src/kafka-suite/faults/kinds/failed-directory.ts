import * as z from 'zod';
import { countsSince } from '../../../harness/faults/controls/disk-counts.ts';
import { Directory } from '../../../sim/disk-journal.ts';
import type { Machine } from '../../../sim/machine.ts';
import { kafkaKind } from '../kind.ts';

const words = { callsRefused: 'rejected % calls', writesLost: 'lost % writes' };
const mostDirectories = 8;

export const failedDirectory = kafkaKind({
  name: 'failed-directory',
  description:
    "one of a broker's log directories fails. The broker continues without it and restarts when the fault ends. `directory: 2` is the first after the data directory",
  story: 'a log directory of % fails for ~',
  harm: 'destroys-unsynced',
  onSpareDirectories: true,
  fields: { directory: z.int().min(2).max(mostDirectories).default(2) },
  generate: (random) => ({ directory: 2 + random.int(2) }),
  unsupported: (_, { name, role }) =>
    role === 'server'
      ? null
      : `only brokers have several log directories, and ${name} is not a broker: target a broker`,
  inject({ fault, machine, context: { disks, supervisor } }) {
    const { disk } = machine;
    const effect = countsSince(disk.effects, words);
    const spare = spareDirectories(machine);
    const path = spare[(fault.directory - 2) % spare.length];
    if (path === undefined) return { end: () => {}, effect };
    supervisor.ail(machine);
    disks.breakDirectory(disk, path);
    return {
      end() {
        disks.endBreakDirectory(disk, path);
        supervisor.recover(machine);
      },
      effect,
    };
  },
  messages: words,
});

/** `disk2`, `disk3`, …, as far as its processes have made them. */
const spareDirectories = ({ disk }: Machine): string[] =>
  [...((disk.tree.get(disk.realFiles?.root ?? '') as Directory | null)?.entries ?? [])]
    .filter(([name, node]) => node instanceof Directory && /^disk\d+$/.test(name))
    .map(([name]) => name)
    .sort();
