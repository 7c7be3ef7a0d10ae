/** What a trial knows of snapshots, from which a JVM starts. `processes/snapshots` makes them. */

import type { OwnMachine } from '../context/machines.ts';

/** The requests of a memoised start-up leave at multiples of this time. */
export const beatUs = 20_000;
/**
 * An instance first starts at a multiple of this time. With the beat, a migration then stores the
 * same times in each seed, and later starts read the same bytes.
 */
export const firstStartsEveryUs = 5_000_000;
/** The machine boots this long before the JVM's first start, to cover its random start delay. */
export const bootsAheadUs = 200_000;

/** A snapshot is of no use to a machine whose files another process can change. */
export const hasOwnFiles = (
  { hostFiles, image }: OwnMachine,
  { sharedFiles }: { readonly sharedFiles?: boolean | undefined },
): boolean => !hostFiles && (!sharedFiles || image !== undefined);

/** Other programs start quickly, and a server or a set-up program seldom starts again. */
export function canUseSnapshots(machine: OwnMachine): boolean {
  const { command = [], image, env, server, setUp, realTime } = machine;
  // An image often starts its JVM from an entry script.
  const isInImage =
    image !== undefined && ('JAVA_HOME' in env || /(^|[ /])java /.test(command.join(' ')));
  return (/(^|\/)java$/.test(command[0] ?? '') || isInImage) && !server && !setUp && !realTime;
}
