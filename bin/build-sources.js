// Brings `dist/` up to date with the sources of a checkout, for Node, which loads no TypeScript. Types
// are blanked out, nothing moves: lines and columns in a stack are those of the source. What is as old
// as its source is left alone, so this takes milliseconds where nothing was edited.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const relativeImport = /(\bfrom\s*|\bimport\s*\(?\s*)(['"])(\.{1,2}\/[^'"\n]*)\.ts\2/g;

export async function buildSources() {
  // Only `ordeal bugs --hunt` needs the tools, so a copy of the checkout may lack them.
  const tools = existsSync(`${root}tools/bugs`) ? ['tools/bugs'] : [];
  const stale = ['src', 'scenarios', ...tools].flatMap(staleFiles);
  if (stale.length === 0) return;
  const { transformSync } = (await import('@swc/wasm-typescript')).default;
  for (const { source, built, modified } of stale) {
    const text = readFileSync(source, 'utf8');
    const code = source.endsWith('.ts') ? transformSync(text, { mode: 'strip-only' }).code : text;
    // By a rename, since other processes may be reading it.
    const aside = `${built}.${process.pid}`;
    writeFileSync(aside, code.replace(relativeImport, '$1$2$3.js$2'));
    utimesSync(aside, modified, modified);
    renameSync(aside, built);
  }
}

/** Files of a folder of sources whose built form is missing or of another time. */
function staleFiles(folder) {
  const from = `${root}${folder}`;
  const to = `${root}dist/${folder}`;
  mkdirSync(to, { recursive: true });
  const entries = readdirSync(from, { withFileTypes: true });
  const names = new Set(entries.map(({ name }) => name.replace(/\.ts$/, '.js')));
  for (const name of readdirSync(to))
    if (/\.m?js$/.test(name) && !names.has(name)) rmSync(`${to}/${name}`, { force: true });
  return entries.flatMap((entry) => {
    if (entry.isDirectory()) return staleFiles(`${folder}/${entry.name}`);
    if (!/\.(ts|mjs)$/.test(entry.name)) return [];
    const source = `${from}/${entry.name}`;
    const built = `${to}/${entry.name.replace(/\.ts$/, '.js')}`;
    const modified = secondsOf(source);
    return existsSync(built) && secondsOf(built) === modified ? [] : [{ source, built, modified }];
  });
}

/** When it was written, to the millisecond: file systems keep it differently. */
const secondsOf = (path) => Math.round(statSync(path).mtimeMs) / 1000;
