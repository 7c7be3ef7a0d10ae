import { mkdirSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A file with this process's id can also be from before a container's restart. */
const claimedHere = new Set<string>();

/** Returns the function that ends the claim, or null if a running process has the directory. */
export function claimDirectory(directory: string): (() => void) | null {
  mkdirSync(join(directory, 'owners'), { recursive: true });
  const owners = realpathSync(join(directory, 'owners'));
  if (claimedHere.has(owners)) return null;
  const remove = (pid: number): void => rmSync(join(owners, String(pid)), { force: true });
  // Each process writes before it reads, so two cannot miss each other.
  writeFileSync(join(owners, String(process.pid)), '');
  const others = readdirSync(owners)
    .map(Number)
    .filter((pid) => pid > 0 && pid !== process.pid);
  if (others.some(isRunning)) {
    remove(process.pid);
    return null;
  }
  others.forEach(remove);
  claimedHere.add(owners);
  return () => {
    claimedHere.delete(owners);
    remove(process.pid);
  };
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
