/** What a command in the container of `--in-container` knows about the host that started it. */

export interface ContainerHost {
  readonly isWindows: boolean;
  /** Its processor, as in `process.arch`. */
  readonly arch: string;
  /** The words that start Ordeal there, with the flag. */
  readonly command: readonly string[];
}

export const hostVariable = 'ORDEAL_CONTAINER_HOST';
/** A folder of the host, for messages in both directions. Trials do not see /run. */
export const exchangeFolder = '/run/ordeal';

/** A remedy. */
export const useContainer = 'add `--in-container` to the command (ordeal docs containers)';

const text = process.env[hostVariable];
/** Undefined outside such a container. */
export const containerHost: ContainerHost | undefined = text ? JSON.parse(text) : undefined;

/** A POSIX path is the same in the container. `C:\shop` is `/ordeal-drive/C/shop`. */
export const pathInContainer = (path: string, isWindows: boolean): string =>
  isWindows
    ? path
        .replaceAll('\\', '/')
        .replace(/^([a-z]):\//i, (_, drive: string) => `/ordeal-drive/${drive.toUpperCase()}/`)
    : path;

/** Windows accepts forward slashes, which need no escape in JSON or in a command. */
export const withWindowsPaths = (text: string): string =>
  text.replace(/(file:\/\/)?\/ordeal-drive\/([A-Z])\//g, (_, scheme, drive) =>
    scheme ? `file:///${drive}:/` : `${drive}:/`,
  );

export const withHostPaths = (text: string): string =>
  containerHost?.isWindows ? withWindowsPaths(text) : text;

/** Reverses that for a path that was read from a result. */
export const ownPath = (path: string): string =>
  pathInContainer(path, containerHost?.isWindows === true);
