/** `NODE_OPTIONS`: the modules to load before the entry. Other options get a warning. */
import { posix } from 'node:path';
import type { ModuleLoader } from '../loader/module-loader.ts';
import type { Realm } from './realm.ts';

/** These set memory limits or the form of diagnostics, so they cannot change a trial. */
const harmless = /^--(max[-_](old|semi)[-_]space|enable-source-maps|no-(warnings|depre)|trace-)/;

/** Returns a promise only if the entry has to wait for an `--import`. */
export function applyNodeOptions(
  text: string,
  { realm, loader, cwd }: { realm: Realm; loader: ModuleLoader; cwd: string },
): Promise<unknown> | undefined {
  const from = posix.join(cwd, 'NODE_OPTIONS');
  const words = (text.match(/(?:"[^"]*"|[^\s"])+/g) ?? []).map((word) => word.replaceAll('"', ''));
  let imported: Promise<unknown> | undefined;
  for (const [at, word] of words.entries()) {
    const [name = '', value = words[at + 1] ?? ''] = word.split(/=(.*)/);
    if (!name.startsWith('-') || harmless.test(name)) continue;
    // The loader compiles TypeScript itself.
    if (/^(tsx|ts-node)(\/|$)/.test(value)) continue;
    if (name === '-r' || name === '--require') loader.createRequire(from)(value);
    else if (name === '--import') {
      imported = Promise.resolve(imported).then(() => loader.importModule(value, from));
    } else realm.warnIgnored(`${name} in NODE_OPTIONS`, 'remove it, or set it in code');
  }
  return imported;
}
