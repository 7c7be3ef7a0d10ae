/** Keeps what Ordeal writes out of the project's build, linter, formatter and repository. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { applyEdits, modify, parse } from 'jsonc-parser';
import { join, resolve } from '../../base/paths.ts';
import { attempt, type Fields, fields, isIgnored, list, string } from '../read/repository.ts';
import type { Files } from './project-files.ts';

/** The comments that switch off the project's linters in one file. */
export function linterComments(manifest: string): string {
  const eslint = /"(eslint|standard|ts-standard|xo|oxlint)"\s*:/.test(manifest);
  const biome = ['lint', 'format', 'assist'].map(
    (one) => `// biome-ignore-all ${one}: written by ordeal init\n`,
  );
  return (
    (eslint ? '/* eslint-disable */\n' : '') +
    (manifest.includes('"@biomejs/biome"') ? biome.join('') : '')
  );
}

/** The new text of each file that must list `written`, the paths of the new files. */
export function exclusions(project: string, manifest: string, written: readonly string[]): Files {
  const names = readdirSync(project);
  const changes: Files = new Map();
  // In Latin-1, every byte of the file stays as it is.
  const textOf = (name: string): string =>
    attempt(() => readFileSync(join(project, name), 'latin1')) ?? '';
  const addLines = (name: string, lines: readonly string[]): void => {
    const text = textOf(name);
    const end = text.includes('\r\n') ? '\r\n' : '\n';
    const added = lines.filter((line) => !text.split(end).includes(line)).map((line) => line + end);
    if (added.length > 0 && !text.includes('\0'))
      changes.set(name, Buffer.from(text.replace(/[^\n]$/, `$&${end}`) + added.join(''), 'latin1'));
  };
  const own = [...new Set(written.map((path) => path.replace(/^scenarios\/.*/, 'scenarios')))];
  const code = own.filter((path) => /^scenarios$|\.[jt]s$/.test(path));
  const reports = resolve(project, 'reports');
  // A folder of that name may be the project's own.
  const isOurs = !existsSync(reports) || existsSync(join(reports, 'latest'));
  const hasPackages =
    names.includes('node_modules') && !textOf('.gitignore').includes('node_modules');
  addLines(
    '.gitignore',
    [...(hasPackages ? ['node_modules'] : []), ...(isOurs ? ['/reports/'] : [])].filter(
      (one) => !isIgnored(join(project, one, '/')),
    ),
  );
  if (manifest.includes('"prettier"'))
    addLines(
      '.prettierignore',
      [...own.filter((path) => !/^\.\.|AGENTS|tgz$/.test(path)), 'reports'].map(
        (path) => `/${path}`,
      ),
    );
  if (
    names.some((name) => name.startsWith('.eslintrc')) &&
    !names.some((name) => name.startsWith('eslint.config.'))
  )
    addLines(
      '.eslintignore',
      code.map((path) => `/${path}`),
    );
  for (const name of names.filter((one) => /^tsconfig(\.[\w-]+)*\.json$/.test(one))) {
    const { include, files, exclude, outDir } = tsconfigOf(textOf, name);
    const patterns = list(include ?? (files ? [] : '.')).map((one) =>
      string(one).replace(/^\.\/?/, ''),
    );
    // Jest compiles a spec file as the project compiles its others.
    const compiled = code.filter(
      (path) =>
        !/spec\.ts$/.test(path) &&
        patterns.some((one) => /^(\*\*|$)/.test(one) || one.split('/')[0] === path.split('/')[0]),
    );
    const before = list(exclude ?? ['node_modules', ...list(outDir)]).map(string);
    const added = compiled.filter(
      (path) => !before.some((one) => `${path}/`.startsWith(`${one}/`)),
    );
    if (added.length === 0) continue;
    const [, mark = '', original = ''] = /^(\xef\xbb\xbf)?(.*)$/s.exec(textOf(name))!;
    const hasList = Array.isArray(fields(parse(original)).exclude);
    const edit = (text: string, path: (string | number)[], value: unknown): string =>
      applyEdits(
        text,
        modify(
          text,
          path,
          value,
          hasList ? {} : { formattingOptions: { insertSpaces: true, tabSize: 2 } },
        ),
      );
    const text = attempt(() =>
      hasList
        ? added.reduce((all, path) => edit(all, ['exclude', -1], path), original)
        : edit(original, ['exclude'], [...before, ...added]),
    );
    if (text !== undefined && !text.includes('\0'))
      changes.set(name, Buffer.from(mark + text, 'latin1'));
  }
  return changes;
}

/** With what it inherits from the files beside it. */
function tsconfigOf(textOf: (name: string) => string, name: string, depth = 0): Fields {
  const own = fields(parse(textOf(name).replace(/^\xef\xbb\xbf/, '')));
  const bases = list(own.extends)
    .map(string)
    .filter((one) => /^\.\/[^/]+$/.test(one) && depth < 5);
  const inherited = bases.map((one) =>
    tsconfigOf(textOf, one.endsWith('.json') ? one : `${one}.json`, depth + 1),
  );
  return Object.assign({}, ...inherited, fields(own.compilerOptions), own);
}
