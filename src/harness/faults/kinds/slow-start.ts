import * as z from 'zod';
import { msToMicros } from '../../../base/time.ts';
import { countsSince } from '../controls/disk-counts.ts';
import { isUp } from '../controls/is-up.ts';
import { withoutDisk } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

const diskWords = { syncsSlowed: 'slowed % syncs', callsBlocked: 'delayed % disk operations' };

export const slowStart = baseKind({
  name: 'slow-start',
  description:
    'kills the process and restarts it after a third of the duration. Disk operations then take `factor` times as long until the fault ends',
  story: '% crashes|crash, and restarts|restart slowly',
  harm: 'ends-process',
  unseats: true,
  fields: { factor: z.int().min(2).max(10_000).default(1_000) },
  generate: (random) => ({ factor: 50 + random.int(2_000) }),
  unsupported: withoutDisk,
  inject({ fault: { factor, durationMs }, machine, context: { supervisor, disks, world } }) {
    const { disk } = machine;
    const killed = isUp(machine) ? 1 : 0;
    const counts = countsSince(disk.effects, diskWords);
    let starts = false;
    let over = false;
    const start = (): void => {
      if (starts) return;
      starts = true;
      if (!over) disks.slow(disk, factor);
      supervisor.release(machine);
    };
    supervisor.hold(machine);
    machine.crash();
    world.schedule(Math.floor(msToMicros(durationMs) / 3), `${machine.name} starts slowly`, start);
    return {
      end() {
        if (starts) disks.endSlow(disk, factor);
        over = true;
        start();
      },
      effect: () => ({ killed, ...counts() }),
    };
  },
  messages: { killed: 'killed the process', ...diskWords },
});
