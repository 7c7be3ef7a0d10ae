/**
 * Script and style of the pages. A package has them ready; a checkout makes them when they are
 * needed, in a tenth of a second, so that no generated file is ever old or in the way of a merge.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PageAssets } from '../../../report/html/document.ts';
import { isCheckout, packageRoot } from '../../self.ts';

const folder = join(packageRoot, isCheckout ? 'src/report/browser' : 'dist/src/report/browser');

let made: Promise<PageAssets> | null = null;

export function pageAssets(): Promise<PageAssets> {
  made ??= isCheckout ? bundle() : Promise.resolve(built());
  return made;
}

const built = (): PageAssets => ({
  script: readFileSync(join(folder, 'page.js'), 'utf8'),
  style: readFileSync(join(folder, 'page.css'), 'utf8'),
});

async function bundle(): Promise<PageAssets> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: ['main.tsx', 'style.css'].map((name) => join(folder, name)),
    outdir: folder,
    write: false,
    bundle: true,
    minify: true,
    format: 'iife',
    target: ['chrome123', 'firefox120', 'safari17.5'],
    tsconfig: join(folder, 'tsconfig.json'),
    charset: 'utf8',
    legalComments: 'none',
  });
  const textOf = (ending: string): string =>
    outputFiles.find(({ path }) => path.endsWith(ending))!.text;
  return { script: textOf('.js'), style: textOf('.css') };
}
