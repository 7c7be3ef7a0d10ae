/** Holds the directory given as its argument until it is killed, or says that it cannot. */
import { LockedError, lockDirectory } from '../../src/real/lock.ts';

try {
  lockDirectory(process.argv[2] as string);
  process.stdout.write('locked\n');
  setInterval(() => {}, 60_000);
} catch (error) {
  if (!(error instanceof LockedError)) throw error;
  process.stdout.write('refused\n');
}
