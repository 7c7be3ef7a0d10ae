/** Bun's specifiers. */
import { RefusedError } from '../loader/refused.ts';
import { type Resolved, resolve, type Way } from '../loader/resolve.ts';

export function resolveForBun(specifier: string, from: string, way: Way): Resolved {
  if (specifier === 'bun') return { is: 'builtin', name: 'bun' };
  if (specifier.startsWith('bun:')) {
    const error = new RefusedError(
      specifier,
      'use a package that is JavaScript or WebAssembly only',
    );
    throw Object.assign(error, { problem: `${error.message}.` });
  }
  // In Bun, an import can leave out the extension, as `require` can.
  return resolve(specifier, from, specifier.startsWith('.') ? 'require' : way);
}
