import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LockedError, lockDirectory } from '../../src/real/lock.ts';
import { sendSignal } from '../../src/sweep/workers/send-signal.ts';

let directory: string;
const holders: ChildProcess[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ordeal-lock-'));
});

afterEach(() => {
  for (const holder of holders.splice(0)) sendSignal(holder, 'SIGKILL');
  rmSync(directory, { recursive: true, force: true });
});

/** Starts a process that tries to take the lock. `before` is a command that runs it. */
async function attempt(...before: string[]) {
  const file = join(import.meta.dirname, 'lock-holder.ts');
  const [program, ...args] = [...before, process.execPath, '--import', 'tsx', file, directory];
  const child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  holders.push(child);
  const [said] = await once(child.stdout, 'data');
  return { child, isLocked: String(said) === 'locked\n' };
}

/** Its process has the id 1 and its own network, as in a container. */
const contained = ['unshare', '-rnp', '--kill-child'];
const hasNamespaces = spawnSync(contained[0]!, [...contained.slice(1), 'true']).status === 0;

describe('the lock of a directory', () => {
  it('is held once at a time, is free after its release, and takes no space', async () => {
    const lock = lockDirectory(directory);
    expect(() => lockDirectory(directory)).toThrow(LockedError);
    expect((await attempt()).isLocked).toBe(false);
    expect(readdirSync(directory).map((name) => statSync(join(directory, name)).size)).toEqual([0]);
    lock.release();
    lock.release();
    lockDirectory(directory).release();
  });

  it('goes to one of many that want it at once', async () => {
    const all = await Promise.all(Array.from({ length: 4 }, () => attempt()));
    expect(all.filter(({ isLocked }) => isLocked)).toHaveLength(1);
  });

  it('outlasts a process that is stopped, and not one that was killed', async () => {
    const { child } = await attempt();
    sendSignal(child, 'SIGSTOP');
    expect(() => lockDirectory(directory)).toThrow('is in use by another process');
    sendSignal(child, 'SIGKILL');
    await once(child, 'exit');
    lockDirectory(directory).release();
  });

  it.runIf(hasNamespaces)('holds between containers whose processes have the same id', async () => {
    const first = await attempt(...contained);
    expect(first.isLocked).toBe(true);
    expect((await attempt(...contained)).isLocked).toBe(false);
    sendSignal(first.child, 'SIGKILL');
    await once(first.child, 'close');
    expect((await attempt(...contained)).isLocked).toBe(true);
  });
});
