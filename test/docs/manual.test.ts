import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { generalGapNames } from '../../src/harness/run/gaps.ts';
import { mixPartNames } from '../../src/services/faults/parts.ts';
import { builtInWarnings } from '../../src/services/findings/warning-rules.ts';
import { reporterNames } from '../../src/sweep/results/reporter-names.ts';
import { propertyNames } from '../../src/trial/checks/registry.ts';
import { anchorsOf, fencesOf, filesIn, pages, read, root, withoutFences } from './pages.ts';
import { withParts } from './reference/markdown.ts';

const manual = pages.filter((page) => page === 'README.md' || page.startsWith('docs/'));

/** Links to files of the repository, with paths from its root. */
const linksOf = (page: string): { path: string; anchor: string | undefined }[] =>
  [...withoutFences(read(page)).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)].map(
    ([, path, anchor]) => ({ path: path === '' ? page : join(dirname(page), path!), anchor }),
  );

describe('the manual', () => {
  it.each(pages)('links to files and headings that exist: %s', (page) => {
    const broken = linksOf(page).filter(
      ({ path, anchor }) =>
        !existsSync(join(root, path)) ||
        (anchor !== undefined && !anchorsOf(path).includes(anchor)),
    );
    expect(broken).toEqual([]);
  });

  it('links to each of its pages', () => {
    const linked = pages.flatMap(linksOf).map(({ path }) => path);
    const own = pages.filter((page) => /^(docs|native|scenarios|src)\//.test(page));
    expect(own.filter((page) => !linked.includes(page))).toEqual([]);
  });

  it.each([...manual, 'CHANGELOG.md'])('links only to what the package has: %s', (page) => {
    const { files } = JSON.parse(read('package.json')) as { files: string[] };
    const isPacked = (path: string): boolean =>
      [...files, 'README.md', 'LICENSE'].some(
        (one) => posix.matchesGlob(path, one) || path.startsWith(`${one}/`),
      );
    expect(linksOf(page).filter(({ path }) => !isPacked(path))).toEqual([]);
  });

  it('has at most 60,000 words, of which at most 32,000 are not generated', () => {
    const text = manual.map(read).join('\n');
    const wordsIn = (part: string): number => part.match(/\S+/g)!.length;
    expect(wordsIn(text)).toBeLessThanOrEqual(60_000);
    expect(wordsIn(withParts(text, {}))).toBeLessThanOrEqual(32_000);
  });

  it.each(reporterNames)('describes the reporter %s', (name) => {
    expect(read('docs/reference/formats.md')).toContain(`\n| \`${name}\` |`);
  });

  it.each(mixPartNames)('describes the part %s of the service mix', (name) => {
    expect(read('docs/reference/faults.md')).toContain(`\n| \`${name}\` |`);
  });

  it('names a real property, or none, for each guarantee', () => {
    const rows = read('src/kafka-suite/checks/README.md').match(/^\| (?!API ).*/gm)!;
    const labels = propertyNames;
    for (const cell of rows.map((row) => row.split('|').at(-2)!.trim())) {
      const names = [...cell.replace(/\(.*/, '').matchAll(/`(.+?)`/g)].map(([, name]) => name);
      expect(names.length).toBeGreaterThan(0);
      expect(labels).toEqual(expect.arrayContaining(names));
    }
  });

  it('lists every warning under its class and its outcome, and every gap', () => {
    const classes = { 'Not checked': 'not-checked', Allowed: 'allowed', Advice: 'advice' };
    const page = read('docs/reference/warnings.md');
    const listed = [...page.matchAll(/^\| `([\w-]+)` \|/gm)].map(({ 1: rule, index }) => {
      const heading = (level) => page.slice(0, index).split(`\n${level} `).at(-1).split('\n')[0];
      return `${rule} ${classes[heading('##')]} ${heading('###')}`;
    });
    const isGeneral = (line) => generalGapNames.includes(line.split(' ')[0]);
    expect(listed.filter(isGeneral)).toHaveLength(generalGapNames.length);
    expect(listed.filter((one) => !isGeneral(one)).sort()).toEqual(
      [...builtInWarnings].map(([rule, one]) => `${rule} ${one.class} \`${one.outcome}\``).sort(),
    );
  });

  it('follows a trial through files that exist, among them all that use the verdict', () => {
    const section = read('src/README.md').split('## One trial')[1]!.split('###')[0]!;
    const named = section.match(/(?<=`)[\w/-]+\.ts(?=`)/g)!.map((file) => `src/${file}`);
    const sources = filesIn('src');
    expect(named.filter((file) => !sources.includes(file))).toEqual([]);
    const users = sources.filter((file) =>
      /import \{[^}]*\b(checks|verdictOf)\b[^}]*\} from '.*\/(execute|verdict)\.ts'/.test(
        read(file),
      ),
    );
    expect(users).toContain('src/harness/run/execute.ts');
    expect(users.filter((file) => !named.includes(file))).toEqual([]);
  });

  it.each([
    ['xml', 'pom.xml'],
    ['kotlin', 'build.gradle.kts'],
  ])("quotes its %s from the example's %s", (language, file) => {
    const unindented = (code: string): string => code.replaceAll(/^ +/gm, '');
    const build = unindented(read(`examples/real-processes/kafka-streams/${file}`));
    const quotes = fencesOf(read('docs/guides/languages.md')).filter(
      (one) => one.language === language,
    );
    expect(quotes).not.toEqual([]);
    for (const { code } of quotes) expect(build).toContain(unindented(code));
  });

  it('has the plan that the sample report names', () => {
    const [, plan] = /--plan (\S+)<\/code>/.exec(read('docs/sample-report.html'))!;
    expect(JSON.parse(read(plan!)).scenario).toBe('acks-one-loses-writes');
  });
});
