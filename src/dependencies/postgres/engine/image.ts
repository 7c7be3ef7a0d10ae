/**
 * The files that a database starts from. `initdb` takes seconds, so its result is cached on the real
 * disk. The scenario's `init` runs once per process. Neither depends on the seed.
 */
import { inflate } from 'pako';
import seedrandom from 'seedrandom';
import { joinBytes } from '../../../base/bytes.ts';
import { readCached, writeCached } from '../../../node-runtime/loader/disk-cache.ts';
import { readBytes } from '../../../node-runtime/loader/package-files.ts';
import { peerDirectory, peerVersion } from '../../../services/machines/packages.ts';
import type { DatabaseSettings } from '../options.ts';
import { ensureDatabase } from './catalog.ts';
import { Engine } from './engine.ts';
import {
  dataFilesOf,
  dataPath,
  type FileSystem,
  type Files,
  pgliteFile,
  pglitePackage,
  putFiles,
  type StartOptions,
  startPglite,
} from './pglite.ts';
import { ScriptRunner } from './run-script.ts';

export const extensions: readonly string[] = [
  ...['btree_gin', 'btree_gist', 'citext', 'cube', 'fuzzystrmatch', 'hstore', 'intarray'],
  ...['ltree', 'pg_trgm', 'pgcrypto', 'tablefunc', 'unaccent', 'uuid-ossp'],
];

/** Raise it when the image would be built differently. */
const imageVersion = 2;

/**
 * The template databases are two thirds of the files. They keep only their file map and an empty
 * `pg_class`, so `CREATE DATABASE` succeeds and has nothing to copy.
 */
const unused = /^(base\/[14]\/(?!(pg_filenode\.map|1259)$)|postmaster\.pid)/;
const emptied = ['base/1/1259', 'base/4/1259'];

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

/** `names` are added to `pg_database`. Rejects with an SqlError that names the failed script. */
export function imageOf(database: DatabaseSettings, names: readonly string[]): Promise<Files> {
  empty ??= emptyImage();
  if (database.scripts.length + names.length === 0) return empty;
  const key = JSON.stringify([database.name, database.scripts, names]);
  if (!initialized.has(key))
    initialized.set(
      key,
      empty.then((files) => runScripts(files, database, names)),
    );
  return initialized.get(key)!;
}

async function emptyImage(): Promise<Files> {
  const name = `postgres-${peerVersion(pglitePackage)}-${imageVersion}`;
  const path = `${peerDirectory(pglitePackage).replace(/(\/@[^/]+)?\/[^/]+$/, '')}/.cache/ordeal/${name}`;
  const cached = readCached(path);
  if (cached !== null) return unpack(cached);
  const files = filesAfterShutdown(new Engine(await startPglite(beforeTrials('initdb'))));
  writeCached(path, pack(files));
  return files;
}

async function runScripts(
  files: Files,
  { name, scripts }: DatabaseSettings,
  names: readonly string[],
): Promise<Files> {
  const prepare = (fs: FileSystem): void => install(fs, files);
  const engine = new Engine(await startPglite({ ...beforeTrials(`init${name}`), prepare }));
  const runner = new ScriptRunner(engine);
  for (const script of scripts) runner.run(script);
  for (const one of names) ensureDatabase(engine, one);
  return filesAfterShutdown(engine);
}

function beforeTrials(seed: string): StartOptions {
  const random = seedrandom.xorwow(seed);
  let nowUs = Date.UTC(2025, 11, 31) * 1000;
  return {
    nowMs: () => nowUs++ / 1000,
    fillRandom: (bytes) => bytes.set(bytes.map(() => random.int32())),
    log() {},
  };
}

function filesAfterShutdown(engine: Engine): Files {
  const [[current]] = engine.query('select pg_walfile_name(pg_current_wal_lsn())') as [[string]];
  engine.shutDown();
  const files = dataFilesOf(engine.module.FS);
  engine.dispose();
  for (const path of emptied) files.set(path, new Uint8Array(0));
  // Segments after the next one are only kept for reuse.
  const spare = [...files.keys()].filter((one) => /^pg_wal\/0/.test(one) && one.slice(7) > current);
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
  for (let at = 0; archive[at]; ) {
    const [name, size] = [text(at, 100), Number.parseInt(text(at + 124, 12), 8)];
    if (!name.startsWith('include/')) yield [name, archive.subarray(at + 512, at + 512 + size)];
    at += 512 + Math.ceil(size / 512) * 512;
  }
}
