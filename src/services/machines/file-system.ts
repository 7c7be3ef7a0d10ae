/** Chooses what the disk of a service, a real server or a node of Apache Kafka promises. */

import type { FileSystem } from '../../host/disk.ts';
import type { Reuse } from '../../sim/disk-space.ts';
import type { Machine } from '../../sim/machine.ts';
import type { World } from '../../sim/world.ts';

interface DiskTrial {
  readonly world: World;
  readonly scenario: { readonly fileSystem?: FileSystem | undefined };
}

export function addMachineWithDisk(
  { world, scenario }: DiskTrial,
  name: string,
  reuse: Reuse = 'others',
): Machine {
  const machine = world.addMachine(name);
  machine.disk.tree.fileSystem = scenario.fileSystem ?? 'ext4';
  machine.disk.faults.reuse = reuse;
  return machine;
}
