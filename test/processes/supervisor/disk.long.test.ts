import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import seedrandom from 'seedrandom';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasSupervisor } from '../kit.ts';
import { fault, losses, python, run } from './steps.ts';

/** What the files were after each of twelve power losses, each time from an empty folder. */
async function outcomesOf(code) {
  const { said } = await python(() => `os.system("rm -rf ./*"); os.sync()\n${code}`, losses(12));
  expect(said).toHaveLength(13);
  return (name) =>
    [...new Set(said.slice(1).map((files) => files[name]?.replaceAll('\0', '') ?? 'gone'))].sort();
}

/** Valid calls, in the same way for equal files. */
function stepsFor(found, round) {
  const random = seedrandom(`${round}`);
  const one = (all) => all[Math.floor(random() * all.length)];
  let entries = Object.keys(found)
    .sort()
    .map((path) => [path, found[path] === null]);
  const paths = (isFolder) => entries.filter((it) => it[1] === isFolder).map(([path]) => path);
  return Array.from({ length: 25 }, (_, n) => {
    const [file, folder] = [one(paths(false)), one(paths(true))];
    const fresh = join(one(['', ...paths(true)]), `n${round}-${n}`);
    const kind = one([
      'write',
      'write',
      'create',
      'create',
      'truncate',
      'mkdir',
      'rename',
      'move',
      'remove',
      'rmdir',
      'sync',
    ]);
    const move = (from, to) => {
      entries = entries
        .filter(([path]) => path !== to)
        .map(([path, is]) => [
          `${path}/`.startsWith(`${from}/`) ? to + path.slice(from.length) : path,
          is,
        ]);
      return ['rename', from, to];
    };
    const remove = (path) => {
      entries = entries.filter(([other]) => other !== path);
      return [kind, path];
    };
    const text = String(n % 10).repeat(one([3, 700, 1_500]));
    if (kind === 'sync') return [kind, one(['', ...entries.map(([path]) => path)])];
    if (kind === 'write' && file) return [kind, file, text, one([0, 100, 2_000])];
    if (kind === 'truncate' && file) return [kind, file, one([0, 50, 3_000])];
    if (kind === 'remove' && file) return remove(file);
    if (kind === 'rename' && file)
      return move(file, one([fresh, ...paths(false).filter((it) => it !== file)]));
    if (kind === 'move' && folder && !fresh.startsWith(`${folder}/`)) return move(folder, fresh);
    if (kind === 'rmdir' && folder && !entries.some(([path]) => path.startsWith(`${folder}/`)))
      return remove(folder);
    entries.push([fresh, kind === 'mkdir']);
    return kind === 'mkdir' ? [kind, fresh] : ['write', fresh, text, 0];
  });
}

async function simulated(script, fields) {
  const seen = [];
  const program = ({ disk, exit }) => {
    const fileAt = (path) => {
      try {
        return disk.open(path);
      } catch {
        return null;
      }
    };
    const listed = (folder) =>
      disk.list(folder).flatMap((name) => {
        const [path, file] = [join(folder, name), fileAt(join(folder, name))];
        return file
          ? [[path, String(Buffer.from(file.read(0, file.size())))]]
          : [[path, null], ...listed(path)];
      });
    const calls = {
      write: (path, text, at) => disk.open(path, true).write(at, Buffer.from(text)),
      truncate: (path, size) => disk.open(path).truncate(size),
      sync: (path) => disk.inode(path).syncNow(),
      mkdir: disk.makeDirectory,
      rename: disk.rename,
      remove: disk.remove,
      rmdir: disk.remove,
    };
    seen.push(Object.fromEntries(listed('')));
    for (const [name, ...values] of [['sync', ''], ...stepsFor(seen.at(-1), seen.length)])
      calls[name](...values);
    return { stop: () => exit(0, 'done') };
  };
  await run({ store: { program, mayIdle: true } }, script, fields);
  return seen;
}

describe.runIf(hasSupervisor())('the disk of a real process', () => {
  it.each([
    ['{{scratch}}', 'ext4'],
    ['data', 'posix'],
  ])('loses in %s exactly what a simulated process loses, with %s', async (folder, fileSystem) => {
    const lineOf = ([name, ...values]) =>
      `${/write|sync/.test(name) ? '' : 'os.'}${name}(*${JSON.stringify(values)})`;
    const { said, result } = await python(
      (files, round) => stepsFor(files, round).map(lineOf).join('\n'),
      losses(25),
      folder,
      {},
      { fileSystem },
    );
    expect(said).toEqual(await simulated(losses(25), { fileSystem }));
    for (const name of ['writesLost', 'writesTorn', 'entriesLost'])
      expect(JSON.stringify(result.faults)).toMatch(new RegExp(`"${name}":[1-9]`));
  });

  it('keeps what O_SYNC and msync cover, and can lose the rest of the file', async () => {
    const of = await outcomesOf(`
fd = write("mapped", "", 0); size = mmap.PAGESIZE
os.ftruncate(fd, 2 * size); write("direct", ""); os.sync()
write("direct", "a"); write("direct", "B", 1, os.O_DSYNC)
pages = mmap.mmap(fd, 2 * size); pages[0:1] = b"a"; pages[size:size + 1] = b"B"; pages.flush(size, size)`);
    expect([of('direct'), of('mapped')]).toEqual([
      ['B', 'aB'],
      ['B', 'aB'],
    ]);
  });

  it('brings back links, and syncs a file under a name that is gone', async () => {
    const of = await outcomesOf(`
os.symlink("old", "link"); write("first", "x"); os.sync()
fd = write("draft", "y"); os.link("draft", "final"); os.remove("draft"); os.fsync(fd); sync("")
os.link("first", "second"); os.symlink("new", "next"); os.rename("next", "link"); os.remove("first")`);
    expect([of('final'), of('link'), of('second')]).toEqual([
      ['y'],
      ['-> new', '-> old'],
      ['gone', 'x'],
    ]);
  });

  const twenty = (_, start) => (start === 1 ? 'for n in range(20): write(str(n), "x")' : '');
  it.each([
    ['a crash', [fault('crash', 1_000)], true],
    [
      'a power loss after a crash',
      [fault('crash', 1_000, 2_000), fault('power-loss', 2_000)],
      false,
    ],
    ['a power loss after the writeback', [fault('power-loss', 32_000)], true],
    ['a wipe', [fault('wipe', 32_000)], false],
  ])('keeps or loses unsynced files at %s', async (_, script, isKept) => {
    const { said } = await python(twenty, script);
    expect(Object.values(said[1]).join('') === 'x'.repeat(20)).toBe(isKept);
  });

  it('fails and delays calls while a fault lasts', async () => {
    const kinds = ['full-disk', 'failed-sync', 'read-error', 'slow-disk', 'stalled-disk'];
    const script = kinds.map((kind, at) => fault(kind, 1_500 + 2_000 * at, 1_500));
    const code = `
fd = write("log", "")
for n in range(6):
    calls = [lambda: os.write(fd, b"%d" % n), lambda: os.fsync(fd), lambda: os.pread(fd, 1, 0)]
    say([outcome(call) for call in calls])
    time.sleep(2)
say(files())`;
    const [, calm, full, failed, unread, slow, stalled, files] = (await python(() => code, script))
      .said;
    expect([full[0], failed[1], unread[2]]).toEqual(['ENOSPC', 'EIO', 'EIO']);
    expect(calm[1]).toBeGreaterThan(0.0002);
    expect(slow[1]).toBeGreaterThan(0.02);
    expect(stalled[0]).toBeGreaterThan(0.3);
    expect(files.log).toBe('0\u0000345');
  });

  it.each([
    [{ hostFiles: true }, 'shares with the host'],
    [{ realTime: true }, 'in real time'],
  ])('says when a power loss cannot lose a file: %j', async (more, why) => {
    const folder = mkdtempSync(join(tmpdir(), 'shared-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const command = ['/usr/bin/python3', '-S', 'steps.py'];
    const { result } = await python(twenty, losses(1), folder, { command, ...more });
    expect(result.warnings).toContainEqual(
      expect.objectContaining({ rule: 'writes-not-lost', message: expect.stringContaining(why) }),
    );
  });
});
