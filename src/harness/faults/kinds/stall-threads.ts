import * as z from 'zod';
import { msToMicros } from '../../../base/time.ts';
import { baseKind } from '../kind.ts';
import { isNode } from '../topology.ts';

export const stallThreads = baseKind({
  name: 'stall-threads',
  description:
    'one in `oneIn` times that a thread is about to run, it is stalled for between half of `stallMs` and all of it, while the others go on. `thread` limits that to the threads whose names begin with it; Linux keeps 15 characters of a name. It acts only on a real process on the virtual clock, such as a node with `--kafka`',
  story: 'single threads of % stall for ~',
  harm: 'nothing',
  onClients: 'own',
  notGenerated: 'a simulated process has no threads',
  fields: {
    thread: z.string().min(1).max(100).optional(),
    oneIn: z.int().min(1).max(1_000_000).default(100),
    stallMs: z.int().min(1).max(3_600_000).default(200),
  },
  unsupported: (_, machine) =>
    isNode(machine) || machine.isReal
      ? null
      : `${machine.name} is simulated and has no threads: use pause`,
  inject({ fault: { thread = '', oneIn, stallMs, durationMs }, machine, context: { world } }) {
    const untilUs = world.now + msToMicros(durationMs);
    const stalls = { thread, oneIn, longestUs: msToMicros(stallMs), untilUs, count: 0 };
    machine.threadStalls.push(stalls);
    return {
      end: () => void machine.threadStalls.splice(machine.threadStalls.indexOf(stalls), 1),
      effect: () => ({ stalls: stalls.count }),
    };
  },
  messages: { stalls: 'stalled a thread % times' },
});
