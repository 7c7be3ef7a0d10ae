/**
 * The real disk under the rules of Windows, emulated on top of this system's files: a directory
 * cannot be synced, or renamed while a file in it is open. This does not replace a run on Windows.
 */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { signalNode } from '../../src/cli/serve/node-process.ts';
import { writeText } from '../../src/kafka/log/durable-file.ts';
import type { FaultContext } from '../../src/live/faults/context.ts';
import { pause } from '../../src/live/faults/processes.ts';
import { ChildMachine } from '../../src/live/machines/child-process.ts';
import { realDisk } from '../../src/real/disk.ts';
import { replaceFileSync } from '../../src/real/replace-file.ts';

const scanner = vi.hoisted(() => ({ blocksRenames: 0 }));

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  const open = new Map<number, string>();
  const denied = (): Error => Object.assign(new Error('EPERM'), { code: 'EPERM' });
  return {
    ...fs,
    openSync(path: string, flags: number) {
      const handle = fs.openSync(path, flags);
      open.set(handle, path);
      return handle;
    },
    closeSync(handle: number) {
      open.delete(handle);
      fs.closeSync(handle);
    },
    fsync(handle: number, done: (error: Error | null) => void) {
      if (fs.fstatSync(handle).isDirectory()) done(denied());
      else fs.fsync(handle, done);
    },
    fsyncSync(handle: number) {
      if (fs.fstatSync(handle).isDirectory()) throw denied();
    },
    renameSync(from: string, to: string) {
      const isHeld = [...open.values()].some((path) => path.startsWith(`${from}/`));
      if (isHeld || scanner.blocksRenames-- > 0) throw denied();
      fs.renameSync(from, to);
    },
  };
});

const directory = mkdtempSync(join(tmpdir(), 'ordeal-windows-'));
const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
const disk = realDisk(directory, { syncs: true });
const text = (path: string): string => readFileSync(join(directory, path), 'utf8');
afterAll(() => {
  platform.mockRestore();
  disk.cutOff();
  rmSync(directory, { recursive: true });
});

it('writes durable files without syncing their directory', async () => {
  await writeText(disk, '', 'meta.properties', 'a');
  replaceFileSync(join(directory, 'cluster.json'), 'b');
  expect([text('meta.properties'), text('cluster.json')]).toEqual(['a', 'b']);
  await expect(disk.syncDirectory('missing')).rejects.toMatchObject({ code: 'ENOENT' });
  await expect(disk.syncDirectory('cluster.json')).rejects.toMatchObject({ code: 'ENOTDIR' });
});

it('renames a directory whose files are open, and they stay usable', async () => {
  disk.makeDirectory('orders-0');
  const file = disk.open('orders-0/first', true);
  file.write(0, Buffer.from('a'));
  const synced = file.sync();
  disk.rename('orders-0/first', 'orders-0/second');
  disk.rename('orders-0', 'orders-0-stray');
  await synced;
  file.write(1, Buffer.from('b'));
  expect(text('orders-0-stray/second')).toBe('ab');
});

it('retries a rename that another program blocks for a moment', async () => {
  scanner.blocksRenames = 2;
  await writeText(disk, '', 'checkpoint', 'c');
  expect(text('checkpoint')).toBe('c');
});

it('stops a node by closing its channel, because SIGTERM would kill it', () => {
  const disconnect = vi.fn();
  signalNode({ connected: true, disconnect } as unknown as ChildProcess, 'SIGTERM');
  expect(disconnect).toHaveBeenCalledOnce();
});

it('rejects the pause of a process, because there is no SIGSTOP', () => {
  const events = { observe() {}, effect() {}, ended() {} };
  const machine = new ChildMachine(1, { fork: vi.fn(), signal: vi.fn() }, events);
  const faultContext = { machine: () => machine } as unknown as FaultContext;
  const affected = { machines: ['b1'], client: null };
  expect(() => pause.inject({} as never, affected as never, faultContext)).toThrow('needs SIGSTOP');
});
