/** Flattens an image with an engine, and removes what that has created in the engine. */

import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import { findProgram } from '../../launch.ts';
import { inspect } from './engine.ts';
import { extractExport } from './export.ts';
import { tar } from './tar-file.ts';
import { type Outcome, type RunOptions, run } from './tools.ts';

const patiently = { timeoutMs: 300_000 };
/** The container never starts. These flags keep the engine from preparing anything for it. */
export const exportFlags =
  '--pull never --network none --no-healthcheck --workdir / --entrypoint /none';

export function exportImage(engine: string, id: string, draft: string, root: string): void {
  const [name, path] = [`ordeal-export-${randomUUID()}`, join(draft, 'export.tar')];
  removeLater(draft, engine, name);
  demand(engine, ['create', '--name', name, ...exportFlags.split(' '), id]);
  const output = fs.openSync(path, 'w');
  try {
    demand(engine, ['export', name], { output });
  } finally {
    fs.closeSync(output);
  }
  extractExport(path, root);
}

/** Returns the engine's id of the image in that layout. The image gets no name. */
export function loadImage(engine: string, id: string, draft: string, layout: string): string {
  if (inspect(engine, id)) return id;
  const file = join(draft, 'load.tar');
  tar().createSync({ file, cwd: layout, follow: true }, ['manifest.json', 'blobs']);
  removeLater(draft, engine, id);
  const { output } = demand(engine, ['load', '--quiet', '--input', file]);
  fs.rmSync(file);
  // Docker's containerd store has ids of its own.
  const loaded = /sha256:[0-9a-f]{64}/.exec(output)?.[0] ?? id;
  if (loaded !== id) removeLater(draft, engine, loaded);
  return loaded;
}

function demand(engine: string, args: readonly string[], options?: RunOptions): Outcome {
  const outcome = run(engine, args, options);
  if (!outcome.ok) throw new Error(`${basename(engine)} ${args[0]} failed: ${outcome.problem}`);
  return outcome;
}

/** The note is in a file, so that another process finds it if this one is killed. */
const removeLater = (draft: string, engine: string, name: string): void =>
  fs.appendFileSync(join(draft, 'created'), `${basename(engine)} ${name}\n`);

/** Removes the containers and the images that were created for that draft. */
export function undoChanges(draft: string): void {
  const path = join(draft, 'created');
  const lines = fs.existsSync(path) ? fs.readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  for (const [program, name = ''] of lines.reverse().map((line) => line.split(' '))) {
    const engine = findProgram(program!, '/');
    if (engine === undefined) continue;
    if (!name.startsWith('sha256:')) run(engine, ['rm', '--force', '--volumes', name], patiently);
    // Since then, the user may have loaded the same image.
    else if (inspect(engine, name)?.hasName === false)
      run(engine, ['rmi', '--no-prune', name], patiently);
  }
}
