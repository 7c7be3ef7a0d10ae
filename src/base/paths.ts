/**
 * `node:path` and file URLs for the files of a project. A simulated service sees the paths of Linux
 * on every platform, so the code that loads and reads it uses POSIX rules too.
 *
 * On Windows, these functions accept native paths and return portable ones. `C:\app\main.ts` is
 * `/app/main.ts` if the working directory is on that drive, which `node:fs` also accepts. Other
 * places are `/D:/app` and `/UNC:/server/share/app`, which need `nativePath`.
 * Elsewhere, these are the functions of the runtime.
 */

import path, { posix, win32 } from 'node:path';
import url from 'node:url';

type Name = 'basename' | 'dirname' | 'extname' | 'isAbsolute' | 'join' | 'relative' | 'resolve';

interface Paths extends Pick<typeof posix, Name> {
  portablePath(path: string): string;
  nativePath(path: string): string;
  fileURLToPath(file: string | URL): string;
  pathToFileURL(path: string): URL;
}

/** `cwd` returns the native working directory. */
export function windowsPaths(cwd: () => string): Paths {
  const rooted = (given: string): string =>
    given
      .replace(/^\\\\\?\\(?=[a-z]:)/i, '')
      .replace(/^\\\\(\?\\UNC\\)?/, '/UNC:/')
      .replaceAll('\\', '/')
      .replace(/^\/?([a-z]):(?=\/|$)/i, (_, drive: string) => `/${drive.toUpperCase()}:`);
  const home = rooted(win32.parse(cwd()).root).replace(/\/$/, '');
  const portablePath = (given: string): string => {
    const whole = rooted(given);
    return `${whole}/`.startsWith(`${home}/`) ? whole.slice(home.length) || '/' : whole;
  };
  const resolve = (...parts: string[]): string =>
    posix.resolve(...[cwd(), ...parts].map(portablePath));
  return {
    portablePath,
    nativePath(given) {
      const whole = rooted(given).replace(/^\/(?!([A-Z]|UNC):)/, () => `${home}/`);
      return win32.normalize(whole.replace(/^\/UNC:/, '/').replace(/^\/([A-Z]:)\/?/, '$1/'));
    },
    basename: (given, suffix) => posix.basename(portablePath(given), suffix),
    dirname: (given) => posix.dirname(portablePath(given)),
    extname: (given) => posix.extname(portablePath(given)),
    isAbsolute: (given) => posix.isAbsolute(portablePath(given)),
    join: (...parts) => posix.join(...parts.map(portablePath)),
    relative: (from, to) => posix.relative(resolve(from), resolve(to)),
    resolve,
    // Only Windows' rules accept a server, and only those of POSIX accept a URL without a drive.
    fileURLToPath: (file) =>
      portablePath(url.fileURLToPath(file, { windows: new URL(file).host !== '' })),
    pathToFileURL(given) {
      const slash = /[/\\]$/.test(given) ? '/' : '';
      return url.pathToFileURL(posix.join(resolve(given), slash), { windows: false });
    },
  };
}

const same = (given: string): string => given;
const paths: Paths =
  path.sep === '\\'
    ? windowsPaths(() => path.resolve())
    : {
        ...path,
        portablePath: same,
        nativePath: same,
        fileURLToPath: url.fileURLToPath,
        pathToFileURL: url.pathToFileURL,
      };

export const { basename, dirname, extname, isAbsolute, join, relative, resolve } = paths;
export const { portablePath, nativePath, fileURLToPath, pathToFileURL } = paths;

/** The path of any URL. Under jsdom, `new URL('./db/', import.meta.url)` is no file URL. */
export const pathOfUrl = (given: URL): string =>
  path.sep === '\\' && given.protocol === 'file:'
    ? fileURLToPath(given)
    : decodeURIComponent(given.pathname);

/** Whether a file belongs to an installed package. */
export const isInstalled = (file: string): boolean => portablePath(file).includes('/node_modules/');
