/** Chooses the environment variables that the command gets in the container. */

import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { pathInContainer } from '../../processes/container/host.ts';
import { isInside } from './folders.ts';

/** They describe the host's account, locale, folders and toolchains. The image has its own. */
const ofHost = [
  /^(PATH|HOME|USER|LOGNAME|HOSTNAME|SHELL|(OLD)?PWD|TMPDIR|TE?MP|LANG|LC_\w+|XDG_\w+|_)$/i,
  /^((DY)?LD_\w+|CC|JAVA_HOME|GO(ROOT|PATH)|NODE(_PATH)?)$/,
  /^(VIRTUAL_ENV|(CONDA|PYENV)_\w+|PYTHONHOME)$/,
  // npm sets them for the command that it starts. Its settings for registries stay.
  /^(INIT_CWD|npm_(?!config_.*(registry|proxy|_auth|strict.ssl)).*)$/i,
];

/** A variable that names a file of the host stays only if that is in one of `shared`. */
export function variablesFor(
  env: Readonly<Record<string, string | undefined>>,
  shared: readonly string[],
  isWindows: boolean,
): Record<string, string> {
  const kept = Object.entries(env).flatMap(([name, value]) => {
    if (value === undefined || ofHost.some((one) => one.test(name))) return [];
    // A path of one part, such as /home, may as well be the path of a URL.
    const isFile = isAbsolute(value) && /.[\\/]./.test(value) && existsSync(value);
    if (!isFile) return [[name, value]];
    // Ordeal reports a setting of its own that leads nowhere.
    const stays = name.startsWith('ORDEAL_') || shared.some((one) => isInside(resolve(value), one));
    return stays ? [[name, pathInContainer(value, isWindows)]] : [];
  });
  return Object.fromEntries(kept);
}
