/** Finds or builds the image of the container. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { isPlainFile } from '../../processes/files/root.ts';
import { inspect } from '../../processes/images/store/engine.ts';
import { run, showProgress } from '../../processes/images/store/tools.ts';
import { packageFile } from '../../processes/package-paths.ts';
import { UsageError } from '../../sweep/exit.ts';

/** Returns its name. */
export function containerImage(engine: string): string {
  const given = process.env.ORDEAL_CONTAINER_IMAGE;
  const isName = given && /^[a-z0-9][\w.:/@-]*$/.test(given) && !isAbsolute(given);
  if (isName && !isPlainFile(given)) return given;
  const file = given ? resolve(given) : packageFile('templates/container/Dockerfile');
  if (!isPlainFile(file))
    throw new UsageError(
      `ORDEAL_CONTAINER_IMAGE: ${file} is not a file: ` +
        'give the name of an image, or a path such as ./Dockerfile',
    );
  const name = `localhost/ordeal:${shortHash(given ? file : readFileSync(file, 'utf8'))}`;
  const exists = inspect(engine, name) !== undefined;
  // Only the engine knows whether the files that the user's Dockerfile copies have changed.
  if (exists && !given) return name;
  if (!exists) showProgress(`Building ${name} from ${file}`);
  const args = ['build', '--tag', name, '--file', file, dirname(file)];
  const { ok, problem } = run(engine, args, exists ? {} : { output: 2, errors: 2 });
  if (ok) return name;
  throw new UsageError(
    `--in-container: ${basename(engine)} could not build ${file} (${problem}): ` +
      'correct that, or set ORDEAL_CONTAINER_IMAGE to an image with Node',
  );
}

export const shortHash = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, 16);
