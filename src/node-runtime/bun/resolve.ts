/** Bun's specifiers. */
import { addonAdvice, refusedImport } from '../loader/refused.ts';
import { type Resolved, resolve, type Way } from '../loader/resolve.ts';
import { codeOnly } from '../runtimes/unsupported.ts';

export function resolveForBun(specifier: string, from: string, way: Way): Resolved {
  if (specifier === 'bun') return { is: 'builtin', name: 'bun' };
  if (specifier.startsWith('bun:')) {
    throw refusedImport(specifier, addonAdvice);
  }
  // In Bun, an import can leave out the extension, as `require` can.
  return codeOnly(resolve(specifier, from, specifier.startsWith('.') ? 'require' : way));
}
