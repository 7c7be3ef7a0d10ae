/** The user's Docker or Podman. An engine is the path of its program. */

import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import * as z from 'zod';
import { findProgram } from '../../launch.ts';
import { ImageError } from '../image.ts';
import {
  checkPlatform,
  configSchema,
  type Description,
  healthCheckSchema,
  ownPlatform,
  parseJson,
  secondsOf,
  settingsOf,
} from './configuration.ts';
import { extractExport } from './export.ts';
import { tar } from './tar-file.ts';
import { type Outcome, type RunOptions, run, showProgress } from './tools.ts';

export interface EngineImage extends Description {
  readonly engine: string;
}

/** For questions, which an engine that hangs never answers. */
const quickly = { timeoutMs: 30_000 };
const inspection = z.object({
  Id: z.string().regex(/^(sha256:)?[0-9a-f]{64}$/),
  Os: z.string(),
  Architecture: z.string(),
  Created: z.string().nullish(),
  Config: configSchema,
  /** Podman has it here. */
  Healthcheck: healthCheckSchema,
});

const engines = (): string[] => ['docker', 'podman'].flatMap((one) => findProgram(one, '/') ?? []);

/** Undefined if no engine has the image. */
export function findImage(name: string): EngineImage | undefined {
  const platforms: string[] = [];
  for (const engine of engines()) {
    const image = inspect(engine, name);
    if (image?.platform === ownPlatform) return image;
    if (image) platforms.push(image.platform);
  }
  if (platforms.length > 0) checkPlatform(name, platforms);
  return undefined;
}

function inspect(engine: string, name: string): EngineImage | undefined {
  const { ok, output } = run(engine, ['image', 'inspect', '--', name], quickly);
  if (!ok) return undefined;
  const [found] = parseJson(z.tuple([inspection]), output, `the output of ${engine}`);
  return {
    engine,
    id: `sha256:${found.Id.slice(-64)}`,
    platform: `${found.Os}/${found.Architecture}`,
    created: secondsOf(found.Created),
    settings: settingsOf({ Healthcheck: found.Healthcheck, ...found.Config }),
  };
}

/** Throws if there is none. `need` says for what, and `otherwise` is the other remedy. */
export function runningEngines(need: string, otherwise: string): string[] {
  const asked = engines().map((engine) => ({ engine, ...run(engine, ['info'], quickly) }));
  if (asked.some(({ ok }) => ok)) return asked.filter(({ ok }) => ok).map(({ engine }) => engine);
  if (asked.length === 0)
    throw new ImageError(`${need}: ${otherwise}, or install Docker or Podman`);
  const problems = asked.map(({ engine, problem }) => `${basename(engine)} (${problem})`);
  throw new ImageError(
    `${need}, and ${problems.join(' and ')} did not work: start it, or ${otherwise}`,
  );
}

export function pullImage(name: string): EngineImage {
  const running = runningEngines(`${name} needs a container engine`, "give an archive's path");
  for (const engine of running) {
    showProgress(`Pulling ${name} with ${basename(engine)}`);
    const args = ['pull', '--platform', ownPlatform, '--', name];
    const image = run(engine, args, { output: 2, errors: 2 }).ok && findImage(name);
    if (image) return image;
  }
  throw new ImageError(
    `${running.map((one) => basename(one)).join(' and ')} could not find or pull ${name}: ` +
      'build it, correct the name, or log in to its registry. A path must begin with ./ or /',
  );
}

export function exportImage(engine: string, id: string, draft: string, root: string): void {
  const [name, path] = [`ordeal-export-${randomUUID()}`, join(draft, 'export.tar')];
  undoLater(draft, [engine, 'rm', '--force', '--volumes', name]);
  // The container never starts. These flags keep the engine from preparing anything for it.
  const flags = '--pull never --network none --no-healthcheck --workdir / --entrypoint /none';
  demand(engine, ['create', '--name', name, ...flags.split(' '), id]);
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
  tar().create({ file, cwd: layout, sync: true, follow: true }, ['manifest.json', 'blobs']);
  undoLater(draft, [engine, 'rmi', '--no-prune', id]);
  const { output } = demand(engine, ['load', '--quiet', '--input', file]);
  fs.rmSync(file);
  // Docker's containerd store has ids of its own.
  const loaded = /sha256:[0-9a-f]{64}/.exec(output)?.[0] ?? id;
  if (loaded !== id) undoLater(draft, [engine, 'rmi', '--no-prune', loaded]);
  return loaded;
}

function demand(engine: string, args: readonly string[], options?: RunOptions): Outcome {
  const outcome = run(engine, args, options);
  if (!outcome.ok) throw new Error(`${basename(engine)} ${args[0]} failed: ${outcome.problem}`);
  return outcome;
}

/** The command is in a file, so that another process can run it if this one is killed. */
const undoLater = (draft: string, command: readonly string[]): void =>
  fs.appendFileSync(join(draft, 'undo'), `${command.join('\0')}\n`);

/** Removes the containers and the images that were created for that draft. */
export function undoChanges(draft: string): void {
  const path = join(draft, 'undo');
  const lines = fs.existsSync(path) ? fs.readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  for (const [engine, ...args] of lines.reverse().map((line) => line.split('\0')))
    if (engines().includes(engine!)) run(engine!, args, { timeoutMs: 300_000 });
}
