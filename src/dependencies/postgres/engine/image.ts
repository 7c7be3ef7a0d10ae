/**
 * The files that a database starts from. `initdb` takes seconds, so its result is cached on the real
 * disk. The scenario's `init` runs once per process. Neither depends on the seed.
 */
import { inflate } from 'pako';
import seedrandom from 'seedrandom';
import { assert } from '../../../base/assert.ts';
import { joinBytes } from '../../../base/bytes.ts';
import { announceEntry, readCached, writeCached } from '../../../node-runtime/loader/disk-cache.ts';
import { readBytes } from '../../../node-runtime/loader/package-files.ts';
import type { PostgresSettings } from '../options.ts';
import { dataFilesOf, dataPath, type FileSystem, type Files, putFiles } from '../pglite/files.ts';
import { signal } from '../pglite/kernel.ts';
import { cachePath, initdb, mainModule, pgliteFile } from '../pglite/package.ts';
import { type StartOptions, settle, startEngine } from '../pglite/postmaster.ts';
import { identifier } from '../wire.ts';
import { logIn, storedIn } from './catalog.ts';
import { OwnConnection, plainSettings } from './connection.ts';
import { ScriptRunner } from './run-script.ts';

export const extensions: readonly string[] = [
  ...['btree_gin', 'btree_gist', 'citext', 'cube', 'fuzzystrmatch', 'hstore', 'intarray'],
  ...['ltree', 'pg_trgm', 'pgcrypto', 'tablefunc', 'unaccent', 'uuid-ossp'],
];

/** Raise it when the image would be built differently. */
const imageVersion = 3;

/**
 * The template databases are two thirds of the files. They keep only their file map and an empty
 * `pg_class`, so `CREATE DATABASE` succeeds and has nothing to copy.
 */
const unused = /^(base\/[14]\/(?!(pg_filenode\.map|1259)$)|postmaster\.pid)/;
const emptied = ['base/1/1259', 'base/4/1259'];

/** A script that has waited for this long in virtual time is cancelled. */
const mostWaitUs = 3_600_000_000;

let extensionFiles: Files | undefined;
let empty: Promise<Files> | undefined;
const initialized = new Map<string, Promise<Files>>();

/** Puts `data` and the extensions into a new instance. */
export function install(fs: FileSystem, data: Files): void {
  extensionFiles ??= new Map(
    extensions.flatMap((name) => [...untar(inflate(readBytes(pgliteFile(`${name}.tar.gz`))))]),
  );
  putFiles(fs, '/pglite', extensionFiles);
  putFiles(fs, dataPath, data);
}

type Contents = Pick<PostgresSettings, 'scripts' | 'listed'>;

/** The scripts run at `startMs`. Rejects with an SqlError that names the failed script. */
export async function imageOf({ scripts, listed }: Contents, startMs?: number): Promise<Files> {
  mainModule();
  empty ??= emptyImage();
  if (scripts.length + listed.length === 0) return empty;
  const key = JSON.stringify([scripts, listed, startMs]);
  if (!initialized.has(key))
    initialized.set(
      key,
      empty.then((files) => runScripts(files, { scripts, listed }, startMs)),
    );
  return initialized.get(key)!;
}

async function emptyImage(): Promise<Files> {
  const path = cachePath(String(imageVersion));
  const cached = readCached(path);
  if (cached !== null) return unpack(cached);
  announceEntry(path, 'Setting up PostgreSQL (first run only): running initdb');
  const files = await runScripts(await initdb(beforeTrials('initdb', () => 0)), {
    scripts: [],
    listed: [],
  });
  writeCached(path, pack(files));
  return files;
}

async function runScripts(
  files: Files,
  { scripts, listed }: Contents,
  startMs?: number,
): Promise<Files> {
  let waitedUs = 0;
  const engine = await startEngine({
    ...beforeTrials('init', () => waitedUs, startMs),
    prepare: (fs) => install(fs, files),
    log() {},
    maxConnections: 100,
  });
  const { kernel, postmaster } = engine;
  const passTime = (): boolean => {
    waitedUs = kernel.nextTimerUs;
    // The timer may belong to the backend of another connection.
    settle(engine, () => true);
    return waitedUs < mostWaitUs;
  };
  try {
    const admin = new OwnConnection(engine, { parameters: plainSettings, alias: 0, passTime });
    for (const name of listed)
      admin.query(
        `create database ${identifier(storedIn(listed, name))} template postgres strategy file_copy`,
      );
    const runner = new ScriptRunner((name) => {
      const login = logIn(admin, 'postgres', name ?? 'postgres', storedIn(listed, name ?? ''));
      return new OwnConnection(engine, { ...login, passTime });
    });
    for (const script of scripts) runner.run(script);
    const segment = admin.query('select pg_walfile_name(pg_current_wal_insert_lsn())')[0]![0]!;
    postmaster.signals.add(signal.INT);
    settle(engine, () => true);
    assert(kernel.processes.size === 0, 'PostgreSQL has shut down');
    return withoutUnused(dataFilesOf(kernel.runtime.FS), segment);
  } finally {
    kernel.memory.dispose();
  }
}

function beforeTrials(
  seed: string,
  monotonicUs: () => number,
  startMs = Date.UTC(2025, 11, 31),
): Pick<StartOptions, 'nowMs' | 'monotonicUs' | 'fillRandom'> {
  const random = seedrandom.xorwow(seed);
  let nowUs = startMs * 1000;
  return {
    monotonicUs,
    nowMs: () => (nowUs++ + monotonicUs()) / 1000,
    fillRandom: (bytes) => bytes.set(bytes.map(() => random.int32())),
  };
}

function withoutUnused(files: Files, segment: string): Files {
  for (const path of emptied) files.set(path, new Uint8Array(0));
  // Segments after the next one are only kept for reuse.
  const spare = [...files.keys()].filter((one) => /^pg_wal\/0/.test(one) && one.slice(7) > segment);
  return new Map([...files].filter(([path]) => !unused.test(path) && spare.indexOf(path) < 1));
}

function pack(files: Files): Uint8Array {
  const index = JSON.stringify([...files].map(([path, bytes]) => [path, bytes?.length ?? null]));
  const contents = [...files.values()].filter((bytes) => bytes !== null);
  return joinBytes([new TextEncoder().encode(`${index}\0`), ...contents]);
}

function unpack(bytes: Uint8Array): Files {
  let at = bytes.indexOf(0) + 1;
  const index = new TextDecoder().decode(bytes.subarray(0, at - 1));
  const files: Files = new Map();
  for (const [path, length] of JSON.parse(index) as [string, number | null][]) {
    files.set(path, length === null ? null : bytes.subarray(at, at + length));
    at += length ?? 0;
  }
  return files;
}

/** The archives of PGlite's extensions hold only regular files with short names. */
function* untar(archive: Uint8Array): Generator<[string, Uint8Array]> {
  const text = (from: number, length: number): string =>
    new TextDecoder().decode(archive.subarray(from, from + length)).replace(/\0.*/s, '');
  for (let at = 0; archive[at];) {
    const [name, size] = [text(at, 100), Number.parseInt(text(at + 124, 12), 8)];
    if (!name.startsWith('include/')) yield [name, archive.subarray(at + 512, at + 512 + size)];
    at += 512 + Math.ceil(size / 512) * 512;
  }
}
