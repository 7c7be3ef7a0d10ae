/** `ordeal docs [page]`: the manual of the installed version, in the terminal. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { table } from '../../report/format.ts';
import { UsageError } from '../../sweep/exit.ts';
import { packageRoot } from '../../sweep/self.ts';

const folder = join(packageRoot, 'docs');
const ending = '.md';
/** The comments around a generated table or phrase. */
const markers = /\n\n<!-- \/?generated[^>]*>$|<!-- \/?generated[^>]*>/gm;

/** The pages that lie beside their code or scenarios, by name. The package has them too. */
const outsidePages: Readonly<Record<string, string>> = {
  changelog: 'CHANGELOG.md',
  'kafka-findings': 'scenarios/apache/README.md',
  'reference/bugs': 'scenarios/bugs/README.md',
  'reference/data-directory': 'src/live/data-directory.md',
  'reference/diagnostics': 'src/trial/checks/diagnostics.md',
  'reference/excuses': 'src/trial/checks/excuses.md',
  'reference/kafka-differences': 'src/kafka/differences.md',
  'reference/settings': 'src/kafka/metadata/settings.md',
  architecture: 'src/README.md',
};

/** The pages and folders in the order of the README's table. */
const readingOrder: readonly string[] = [
  'getting-started',
  'guides/simulate-your-service',
  'guides/debug',
  'guides/node',
  'guides/languages',
  'guides/images',
  'concepts',
  'guides/databases',
  'guides/servers',
  'guides/containers',
  'guides/fix-bugs',
  'guides/search',
  'guides/cluster-guarantees',
  'guides/apache-kafka',
  'guides/live-cluster',
  'guides/audit',
  'guides/streams',
  'limits',
  'results',
  'kafka-findings',
  'clients',
  'changelog',
  'reference/',
  'architecture',
];

/** A page can be named with or without its directory. */
export function docs(page: string | undefined): string {
  const pages = pageNames();
  if (page === undefined) {
    const rows = pages.map((name) => [`ordeal docs ${name}`, titleOf(name)]);
    return `${table(['page', 'about'], rows)}\n`;
  }
  const given = page.replace(/^docs\//, '').replace(/\.md$/, '');
  const name = pages.find((one) => one === given) ?? pages.find((one) => one.endsWith(`/${given}`));
  if (name === undefined) throw new UsageError(`docs: "${page}" is not one of ${pages.join(', ')}`);
  return read(name).replaceAll(markers, '');
}

/** In reading order. */
function pageNames(): string[] {
  const rank = (name: string): number => readingOrder.findIndex((start) => name.startsWith(start));
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(ending))
    .map((file) => file.slice(0, -ending.length).replaceAll(sep, '/'))
    .concat(Object.keys(outsidePages))
    .sort()
    .sort((a, b) => rank(a) - rank(b));
}

const read = (name: string): string =>
  readFileSync(join(packageRoot, outsidePages[name] ?? `docs/${name}${ending}`), 'utf8');

const titleOf = (name: string): string => /^# (.+)$/m.exec(read(name))?.[1] ?? name;
