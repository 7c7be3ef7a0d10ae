/** What the benchmarks of logs stand on. */
import type { Disk } from '../src/host/disk.ts';
import { defaultTopicSettings } from '../src/kafka/config.ts';
import { Log, type LogOptions } from '../src/kafka/log/log.ts';
import { observeNothing } from '../src/kafka/observation.ts';
import { World } from '../src/sim/world.ts';

/** Not that of the metadata log, whose records are checked less than a client's. */
const topicId = 'AAAAAAAAAAAAAAAAAAAABA';

export const startMs = 1_700_000_000_000;

/** An empty one; `until` lets virtual time pass until the work is done. */
export async function simulatedDisk() {
  const world = new World({ seed: 'log' });
  let disk!: Disk;
  world.addMachine('m').start((host) => {
    disk = host.disk;
    return { stop: () => host.exit(0, 'stopped') };
  });
  await world.runUntil(0);
  const until = (work: Promise<unknown>): Promise<unknown> => {
    let isDone = false;
    const done = work.finally(() => {
      isDone = true;
    });
    const run = async (): Promise<void> => {
      while (!isDone) await world.runUntil(world.now + 1_000_000);
    };
    return Promise.all([done, run()]);
  };
  return { disk, until };
}

export const openLog = (disk: Disk, partition: string, more: Partial<LogOptions> = {}): Log =>
  Log.open({
    disk,
    directory: partition,
    settings: defaultTopicSettings,
    cleanShutdown: true,
    wallMs: () => startMs,
    replica: { node: 1, topicId, partition },
    observe: observeNothing,
    ...more,
  });
