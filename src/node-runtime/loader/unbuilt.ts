/** Code that a fresh checkout lacks until a build or a generator has run. */
import { dirname, join, relative } from '../../base/paths.ts';
import { optionsFor } from '../typescript/tsconfig.ts';
import { isFile, readText } from './package-files.ts';

/** Where the source of a package's build output may be, likeliest first and without extension. */
export function sourceCandidates(directory: string, output: string): string[] {
  const path = join(directory, output).replace(/(\.(cjs|esm?))?\.[cm]?js$/, '');
  const { outDir, rootDir } = optionsFor(join(directory, 'index.ts')) ?? {};
  const isConfigured = outDir !== undefined && path.startsWith(`${outDir}/`);
  const inside = isConfigured
    ? relative(outDir, path)
    : relative(directory, path).replace(
        /^(dist|build|lib|out)(\/(cjs|esm?|mjs|commonjs))?(\/|$)/,
        '',
      );
  const roots = [...(isConfigured && rootDir ? [rootDir] : []), join(directory, 'src'), directory];
  return roots.flatMap((root) => [join(root, inside), join(root, inside, 'index')]);
}

export const notGenerated = 'the Prisma client has not been generated. Run `npx prisma generate`.';

/** The remedy if a specifier that does not resolve names Prisma's generated client. */
export function generatorAdvice(specifier: string, from: string): string | null {
  const isClient =
    /(^|\/)(\.prisma\/client|generated\/prisma|prisma\/generated)(\/|$)/.test(specifier) ||
    (specifier.startsWith('.') && isPrismaOutput(join(dirname(from), specifier)));
  return isClient ? notGenerated : null;
}

function isPrismaOutput(path: string): boolean {
  for (let folder = dirname(path); folder !== dirname(folder); folder = dirname(folder)) {
    const schema = join(folder, 'prisma/schema.prisma');
    const output = isFile(schema) && /^\s*output\s*=\s*"(.+?)"/m.exec(readText(schema))?.[1];
    if (output) return `${path}/`.startsWith(join(dirname(schema), output, '/'));
  }
  return false;
}
