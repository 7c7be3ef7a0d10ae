/** The user's Docker or Podman. An engine is the path of its program. */

import { basename } from 'node:path';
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
import { run, showProgress } from './tools.ts';

export interface EngineImage extends Description {
  readonly engine: string;
  readonly hasName: boolean;
}

/** An engine may hang. */
const quickly = { timeoutMs: 30_000 };
const inspection = z.object({
  Id: z.string().regex(/^(sha256:)?[0-9a-f]{64}$/),
  RepoTags: z.array(z.string()).nullish(),
  Os: z.string(),
  Architecture: z.string(),
  Created: z.string().nullish(),
  Config: configSchema,
  /** Podman has it here. */
  Healthcheck: healthCheckSchema,
});

const suffix = process.platform === 'win32' ? '.exe' : '';
const engines = (): string[] =>
  ['docker', 'podman'].flatMap((one) => findProgram(one + suffix, '/') ?? []);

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

export function inspect(engine: string, name: string): EngineImage | undefined {
  const { ok, output } = run(engine, ['image', 'inspect', '--', name], quickly);
  if (!ok) return undefined;
  const [found] = parseJson(z.tuple([inspection]), output, `the output of ${engine}`);
  return {
    engine,
    hasName: Boolean(found.RepoTags?.length),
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
