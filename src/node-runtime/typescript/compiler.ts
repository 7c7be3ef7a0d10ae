/**
 * The TypeScript compiler, loaded when the first TypeScript file is met. It comes from
 * `@ts-morph/common`, which ships it without a `tsc` command that could replace the project's own.
 */
import { createRequire } from 'node:module';
import type { ts } from '@ts-morph/common';
import { requireCached } from '../loader/code-cache.ts';

export type Compiler = typeof ts;

const require = createRequire(import.meta.url);
let loaded: Compiler | undefined;

export function compiler(): Compiler {
  loaded ??= requireCached(
    require.resolve('@ts-morph/common/dist/typescript.js'),
    require('@ts-morph/common/package.json').version,
  ) as Compiler;
  return loaded;
}

export const isTypeScript = (path: string): boolean => /\.(?:[cm]?ts|tsx)$/.test(path);

export const messageOf = ({ messageText }: ts.Diagnostic): string =>
  compiler().flattenDiagnosticMessageText(messageText, ' ');
