import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { ts } from '@ts-morph/common';
import { describe, expect, it } from 'vitest';

const root = resolve(import.meta.dirname, '..');

/**
 * The one import rule: a layer imports only the layers below it. src/README.md has the same table.
 */
const directlyBelow: Record<string, readonly string[]> = {
  cli: ['audit', 'init', 'live'],
  init: ['sweep'],
  audit: ['sweep'],
  sweep: ['report', 'processes', 'real'],
  processes: ['services'],
  report: ['explain'],
  explain: ['trial'],
  live: ['trial', 'real'],
  trial: ['kafka-services', 'confluent'],
  'kafka-services': ['kafka-suite', 'dependencies'],
  'kafka-suite': ['kafka', 'harness', 'node-runtime'],
  confluent: ['kafka', 'node-runtime'],
  dependencies: ['services'],
  services: ['harness', 'node-runtime'],
  harness: ['sim', 'stored'],
  stored: ['base'],
  kafka: ['host', 'formats'],
  'node-runtime': ['host'],
  sim: ['host'],
  real: ['host'],
  host: ['base'],
  formats: [],
  base: [],
};

const below = (layer: string): string[] =>
  directlyBelow[layer]!.flatMap((next) => [next, ...below(next)]);

/** The parts of a layer, from the top down. Each imports only those after it. */
const partsOfLayers: Record<string, readonly string[]> = {
  services: [
    'explore',
    'machines',
    'checks',
    'causes',
    'journey',
    'recovery',
    'flow',
    'commands',
    'faults',
    'proxy',
    'effects',
    'lock-step',
    'mock-trial.ts',
    'signs.ts',
    'context',
    'load',
    'servers',
    'findings',
    'story',
    'observed',
    'declared',
    'redact.ts',
    'secret-names.ts',
  ],
};

const registry = ['src/dependencies/events.ts', 'src/dependencies/registry.ts'];

const deterministicWings = [
  'base',
  'host',
  'sim',
  'kafka',
  'harness',
  'services',
  'dependencies',
  'confluent',
  'kafka-suite',
  'kafka-services',
  'trial',
  'explain',
];

/** The files whose task it is to touch what is banned elsewhere. */
const free = [
  'src/sim/pump.ts',
  'src/sim/guard.ts',
  'src/sim/ambient.ts',
  'src/sim/bundled-site.ts',
  'src/base/zstd-codec.ts',
  'src/base/paths.ts',
  // It runs while a scenario loads, and gives its script no clock or chance.
  'src/dependencies/mongodb/shell/script.ts',
];

const ambient: readonly [RegExp, string][] = [
  [/\bDate\.now\b|\bnew Date\(\)/, 'system time'],
  [/\bperformance\b\./, 'system time'],
  [/\bMath\.random\b/, 'system chance'],
  [
    /\bMath\.(log|log2|log10|exp|pow|sin|cos|tan|cbrt)\b|[^*/]\*\*[^*/]/,
    'arithmetic that differs between engines',
  ],
  [/\b(setTimeout|setInterval|setImmediate)\b/, 'system timers'],
  [/(?<!')\bprocess\.|\bDeno\.|\bBun\./, 'the runtime'],
  [/from 'node:/, 'a module of the runtime'],
  [/\b(localeCompare|Intl)\b/, 'the locale'],
  [/\bcrypto\.|(?<![.#\w])(?<!^ *)fetch\(/, 'the outside'],
];

const sources = filesUnder(join(root, 'src'));
const allCode = [
  ...sources,
  ...filesUnder(join(root, 'test')),
  ...filesUnder(join(root, 'bench')),
  ...filesUnder(join(root, 'tools')),
  ...filesUnder(join(root, 'scenarios')),
];

describe('tidiness', () => {
  it('finds the sources', () => {
    expect(sources.length).toBeGreaterThan(50);
  });

  it('each wing imports only the wings it may', () => {
    expect(
      sources.flatMap((file) =>
        importsOf(file)
          .filter((target) => !allowed(file, target))
          .map((target) => `${file} imports ${target}`),
      ),
    ).toEqual([]);
  });

  it.each(Object.entries(partsOfLayers))('no import inside %s points upwards', (layer, parts) => {
    const isInside = (file: string) => file.startsWith(`src/${layer}/`);
    const depthOf = (file: string) => parts.indexOf(file.split('/')[2]!);
    expect(readdirSync(join(root, 'src', layer)).sort()).toEqual(parts.toSorted());
    const upward = sources.filter(isInside).flatMap((file) =>
      importsOf(file)
        .filter((target) => isInside(target) && depthOf(target) < depthOf(file))
        .map((target) => `${file} imports ${target}`),
    );
    expect(upward).toEqual([]);
  });

  it('code that reads a project gets its paths from base/paths.ts', () => {
    const hostRules = /import \{(?! (delimiter|posix) \}).* from 'node:(path|url)'/;
    const readers = sources.filter((file) => /^src\/(node-runtime|init)\//.test(file));
    expect(readers.filter((file) => hostRules.test(read(file))).sort()).toEqual([
      'src/init/run/session.ts',
      'src/node-runtime/loader/code-cache.ts',
      'src/node-runtime/loader/disk-cache.ts',
    ]);
    const byHand = /includes\('\/node_modules\/'\)|decodeURIComponent\(.*\.pathname\)/;
    expect(sources.filter((file) => byHand.test(read(file)))).toEqual(['src/base/paths.ts']);
  });

  it('the client never imports the broker side', () => {
    const brokerSide = /^src\/kafka\/(broker|replication|controller|raft|log)\//;
    const clients = sources.filter((file) => file.startsWith('src/kafka/client/'));
    expect(clients.length).toBeGreaterThan(0);
    expect(
      clients.filter((file) => importsOf(file).some((target) => brokerSide.test(target))),
    ).toEqual([]);
  });

  it('src/README.md has the same layers', () => {
    const rows = read('src/README.md').matchAll(/^\| `([\w-]+)` \| ([^|]*)\|[^|]*\|$/gm);
    const generated = [...rows].map(([, layer, next]) => [layer, next!.match(/[\w-]+/g) ?? []]);
    expect(Object.fromEntries(generated)).toEqual(directlyBelow);
    const folders = new Set(sources.map(wingOf).filter((layer) => layer !== ''));
    expect([...folders].sort()).toEqual(Object.keys(directlyBelow).sort());
  });

  it('no import cycle spans more than three files, types included', () => {
    const cycles = components(sources, (file) => importsOf(file));
    expect(cycles.length).toBeGreaterThan(0);
    expect(cycles.filter((files) => files.some((file) => hasLongCycle([file], files)))).toEqual([]);
  });

  it('no import cycle exists at run time', () => {
    expect(components(sources, (file) => importsOf(file, false))).toEqual([]);
  });

  it('built-in scenarios import only the package and each other', () => {
    const scenarios = filesUnder(join(root, 'scenarios'));
    expect(scenarios.length).toBeGreaterThan(50);
    expect(
      scenarios.filter((file) => importsOf(file).some((one) => one.startsWith('src/'))),
    ).toEqual([]);
  });

  it('each check opens with what it verifies and what it does not', () => {
    const checks = sources.filter(
      (file) =>
        /^src\/(kafka-suite\/checks\/\w+|(kafka-)?services\/checks)\/[\w-]+\.ts$/.test(file) &&
        /(?<!#)\breport\(|findings\.violation\(/.test(read(file)),
    );
    expect(checks.length).toBeGreaterThan(40);
    const opening = (file: string) => read(file).split('*/')[0]!.replaceAll('\n *', '');
    expect(
      checks.filter((file) => !/^\/\*\* Verifies .* does not verify /.test(opening(file))),
    ).toEqual([]);
  });

  it('one file writes a verdict', () => {
    const writes = /\bverdict\b( =|:) [^;\n]*(?<![=!]== )'(pass|fail|inconclusive)'|decided\('/;
    const writers = sources.filter((file) =>
      linesOfCode(file).some(([line]) => writes.test(line) && !line.includes('z.enum')),
    );
    expect(writers).toEqual(['src/harness/run/verdict.ts']);
  });

  it('docs holds no code and no plans', () => {
    const names = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' });
    expect(names.filter((name) => /\.([cm]?[jt]s|json)$/.test(name))).toEqual([
      'results.schema.json',
    ]);
  });

  it('only the registry and the entry points import a dependency', () => {
    const folderOf = (file: string) => /^src\/dependencies\/([\w-]+)\//.exec(file)?.[1];
    const found = sources
      .filter((file) => wingOf(file) !== '' && !registry.includes(file))
      .flatMap((file) =>
        importsOf(file)
          .filter((target) => ![undefined, 'sql', folderOf(file)].includes(folderOf(target)))
          .map((target) => `${file} imports ${target}`),
      );
    expect(found).toEqual([]);
  });

  it('outside its folder, only the registry, its entry point and messages name PostgreSQL', () => {
    const withoutSentences = (line: string) =>
      line.replace(/'[^']*'|`[^`]*`/g, (text) => (text.includes(' ') ? '' : text));
    const naming = sources.filter(
      (file) =>
        !file.startsWith('src/dependencies/postgres/') &&
        linesOfCode(file).some(([line]) => /postgres|pglite/i.test(withoutSentences(line))),
    );
    // Prisma's own names for its provider and its engine files.
    const prisma = ['adapter', 'client'].map(
      (one) => `src/node-runtime/stand-ins/prisma/${one}.ts`,
    );
    expect(naming.sort()).toEqual([registry[1], ...prisma, 'src/postgres.ts']);
  });

  it('deterministic wings use nothing ambient', () => {
    const found = sources
      .filter((file) => deterministicWings.includes(wingOf(file)) && !free.includes(file))
      .flatMap((file) =>
        linesOfCode(file).flatMap(([line, number]) =>
          ambient
            .filter(([pattern]) => pattern.test(line))
            .map(([, what]) => `${file}:${number} uses ${what}`),
        ),
      );
    expect(found).toEqual([]);
  });

  it('files have at most 600 lines, of at most 100 columns', () => {
    const tooLong = allCode.filter((file) => read(file).split('\n').length > 600);
    const tooWide = allCode.flatMap((file) =>
      read(file)
        .split('\n')
        .flatMap((line, index) =>
          line.length > 100 && !/https?:\/\/|`|'|^\s*(path: )?\/[^/*].*\/,$/.test(line)
            ? [`${file}:${index + 1}`]
            : [],
        ),
    );
    expect(tooLong).toEqual([]);
    expect(tooWide).toEqual([]);
  });

  it('relative imports name their file with its ending', () => {
    const bare = allCode.filter((file) => /from '\.[^']*(?<!\.tsx?)';/.test(read(file)));
    expect(bare).toEqual([]);
  });
});

function allowed(file: string, target: string): boolean {
  if (!target.startsWith('src/')) return true;
  const [from, to] = [wingOf(file), wingOf(target)];
  return from === to || from === '' || below(from).includes(to);
}

function wingOf(file: string): string {
  // Only a live node reads a data directory, and its upgrade needs the broker's own files.
  if (file.startsWith('src/stored/data-directory/')) return 'live';
  const parts = file.split('/');
  return parts.length > 2 ? parts[1]! : '';
}

/** Lines outside comments, with their numbers. */
function linesOfCode(file: string): [string, number][] {
  const text = read(file).replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, ' '));
  return text.split('\n').map((line, index) => [line.replace(/\/\/.*$/, ''), index + 1]);
}

function read(file: string): string {
  return readFileSync(join(root, file), 'utf8');
}

function filesUnder(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter(({ parentPath }) => !parentPath.includes('node_modules'))
    .filter((entry) => entry.isFile() && /\.tsx?$/.test(entry.name))
    .map((entry) => relative(root, join(entry.parentPath, entry.name)));
}

/** The files that a file imports, by TypeScript's own scanner. */
function importsOf(file: string, withTypes = true): string[] {
  const text = withTypes ? read(file) : read(file).replace(/^(import|export) type [^;=]*;/gm, '');
  return ts
    .preProcessFile(text)
    .importedFiles.filter(({ fileName }) => fileName.startsWith('.'))
    .map(({ fileName }) => relative(root, resolve(root, dirname(file), fileName)));
}

/** The groups of files that import each other (Tarjan's strongly connected components). */
function components(files: readonly string[], edgesOf: (file: string) => string[]): string[][] {
  const lowest = new Map<string, number>();
  const stack: string[] = [];
  const found: string[][] = [];
  const visit = (file: string): number => {
    if (lowest.has(file)) return lowest.get(file)!;
    const at = stack.push(file) - 1;
    lowest.set(file, at);
    const low = Math.min(
      at,
      ...edgesOf(file)
        .filter((one) => files.includes(one))
        .map(visit),
    );
    lowest.set(file, low);
    if (low < at) return low;
    const component = stack.splice(at);
    for (const member of component) lowest.set(member, Number.POSITIVE_INFINITY);
    if (component.length > 1) found.push(component);
    return Number.POSITIVE_INFINITY;
  };
  for (const file of files) visit(file);
  return found;
}

/** Whether `path` can be continued within `files` to a cycle of more than three. */
function hasLongCycle(path: readonly string[], files: readonly string[]): boolean {
  return importsOf(path.at(-1)!).some((next) => {
    if (next === path[0]) return path.length > 3;
    return files.includes(next) && !path.includes(next) && hasLongCycle([...path, next], files);
  });
}

describe('excuses', () => {
  const textsIn = (folder: string): [path: string, text: string][] =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts'))
      .map((path) => [path, readFileSync(join(root, folder, path), 'utf8')]);

  it('have unique names, are named in a test, and are used by a check', async () => {
    const { excuses } = await import('../src/trial/checks/excuses.ts');
    const names = excuses.map(({ name }) => name);
    expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual([]);
    const tests = textsIn('test').filter(([path]) => path.endsWith('.test.ts'));
    expect(names.filter((name) => !tests.some(([, text]) => text.includes(`'${name}'`)))).toEqual(
      [],
    );
    const source = ['src/kafka-suite', 'src/kafka-services', 'src/services', 'src/harness']
      .flatMap(textsIn)
      .map(([, text]) => text)
      .join('\n');
    // The linter rejects an unused import, so a second mention is a use.
    const isUsed = (name: string): boolean => {
      const [, constant] =
        new RegExp(`const (\\w+)[^=]*= \\{\\s+name: '${name}',\\s+(class|reason)`).exec(source) ??
        [];
      return (
        (source.match(new RegExp(`\\b${constant}\\b`, 'g')) ?? []).length > 1 &&
        constant !== undefined
      );
    };
    expect(names.filter((name) => !isUsed(name))).toEqual([]);
  });
});
