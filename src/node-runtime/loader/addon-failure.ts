/** Many packages catch the error of their native addon, and tell the user to install them again. */
import { isUserFile } from '../source/sites.ts';
import { readText } from './package-files.ts';
import { addonMessage } from './refused.ts';
import { packageAround } from './resolve.ts';

/** Where node-gyp puts what it builds. */
export const addonOutput = /\/build\/(Release|Debug)\//;
const loadsAddon = /\.node['"`]|node-pre-gyp|node-gyp-build/;

/** Puts the real cause first in an error that a package's addon loader threw while it loaded. */
export function explainAddonFailure(error: unknown, file: string): void {
  if (!(error instanceof Error) || error.message.startsWith('the native addon')) return;
  if (isUserFile(file) || error.name === 'EscapeError' || !loadsAddon.test(readText(file))) return;
  const { stack, message: original } = error;
  const message = `${addonMessage(`the native addon of ${packageAround(file)?.name ?? 'a package'}`)}. The package says: ${original}`;
  Reflect.set(error, 'message', message);
  Reflect.set(
    error,
    'stack',
    stack?.replace(original, () => message),
  );
}
