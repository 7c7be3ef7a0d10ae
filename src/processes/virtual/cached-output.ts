/** Runs a job once under the supervisor, so its result is the same whenever it is made again. */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { addEntry } from '../../node-runtime/loader/disk-cache.ts';
import type { Job } from '../../services/commands/runner.ts';
import { scratchPath } from '../../services/declared/command-fields.ts';
import { versionOfFile } from '../files/root.ts';
import { imageOf } from '../images/opened.ts';
import { cachePath, Workspace } from '../workspace.ts';
import { supervisorFailure } from './availability.ts';
import { Connections } from './connections.ts';
import { supervisorHash, supervisorPath } from './executable.ts';
import { fill, Sandbox } from './sandbox.ts';

const endsWithinUs = 300_000_000;
const stopsWithinUs = 60_000_000;
const [sigkill, sigterm] = [9, 15];
/** Any fixed time serves, if it is before the trials. */
const wallMs = Date.UTC(2025, 0);

/**
 * The folder with the job's result, which is valid while the files in `inputs` do not change. Null
 * if the supervisor cannot run, the cache cannot be written, or the job fails.
 */
export function cachedOutput(job: Job, inputs: readonly string[]): string | null {
  if (supervisorFailure('/') !== null) return null;
  // The supervisor's file time changes if several workers compile it at once.
  const versions = [supervisorHash(), inputs.map((path) => versionOfFile(fs.statSync(path)))];
  const hashOf = (value: unknown): string =>
    createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);
  const { description, command, env, files, seed } = job;
  const identity = [description, command, env, files, seed, supervisorPath(), inputs];
  const family = `output-${hashOf(identity)}`;
  // The result for an image is evicted with that image.
  const parent = job.image ? dirname(imageOf(job)!.root) : cachePath('');
  const path = join(parent, family, hashOf(versions));
  if (fs.existsSync(path)) return path;
  fs.writeSync(2, `${job.description}, once…\n`);
  try {
    addEntry(path, (aside) => outputOf(job, join(aside, 'output')));
    // Each build of a service would otherwise leave an archive.
    for (const name of fs.readdirSync(dirname(path)))
      if (!name.startsWith(basename(path)))
        fs.rmSync(join(dirname(path), name), { recursive: true, force: true });
  } catch (error) {
    fs.writeSync(2, `That failed, so each trial takes longer: ${(error as Error).message}\n`);
  }
  return fs.existsSync(path) ? path : null;
}

/** Returns `folder`, with only the files that the job has written. */
function outputOf(job: Job, folder: string): string {
  fs.mkdirSync(folder);
  for (const [name, text] of Object.entries(job.files))
    fs.writeFileSync(join(folder, name), fill(text));
  run(job, folder);
  for (const name of Object.keys(job.files)) fs.rmSync(join(folder, name));
  for (const name of fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }))
    fs.utimesSync(join(folder, name), wallMs / 1000, wallMs / 1000);
  return folder;
}

function run({ command, env = {}, mounts, image, seed, stopsAfterUs }: Job, folder: string): void {
  const workspace = new Workspace();
  const launch = { words: command.map(fill), env };
  const parts = {
    workspace,
    machine: 'job',
    settings: { cwd: '/', mounts, image },
    launches: [launch],
  };
  const alone = { usesHostFiles: false, below: [], startDateMs: wallMs, inherits: false };
  const sandbox = new Sandbox({ ...parts, ...alone });
  sandbox.files.root.bind(folder, scratchPath);
  const link = sandbox.start(launch, seed);
  const connections = new Connections(link.send);
  let [output, stopUs] = ['', stopsAfterUs ?? Infinity];
  try {
    link.send('wall', 0, wallMs * 1000);
    for (let nowUs = 0; nowUs < endsWithinUs;) {
      if (nowUs >= stopUs) {
        link.send('signal', 0, stopUs === stopsAfterUs ? sigterm : sigkill);
        stopUs += stopsWithinUs;
      }
      for (const { type, id, value, bytes } of link.run(nowUs)) {
        output = (output + bytes).slice(-500);
        if (type === 'exit' && (value === 0 || stopsAfterUs)) return;
        if (['exit', 'failure', 'unsupported'].includes(type)) throw new Error(output);
        if (type === 'connect') connections.connect(id, () => null);
        if (type === 'idle' && !link.hasUnsent)
          nowUs = Math.min(value < 0 ? Infinity : value, stopUs);
      }
    }
    throw new Error(`it did not end: ${output}`);
  } finally {
    link.close();
    void workspace.close();
  }
}
