/** The Markdown files of the repository, and their parts. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';

export const root = resolve(import.meta.dirname, '../..');

export const read = (path: string): string => readFileSync(join(root, path), 'utf8');

export const filesIn = (...folders: readonly string[]): string[] =>
  folders.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1))
      .filter((file) => !file.includes('/node_modules/'))
      .sort(),
  );

export const pages: readonly string[] = [
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  ...filesIn('docs', 'examples', 'native', 'scenarios', 'src', 'templates').filter((file) =>
    file.endsWith('.md'),
  ),
];

const referenceWithSamples: readonly string[] = [
  'ci',
  'custom-checks',
  'live',
  'own-dependency',
  'security',
  'services',
  'size-and-change',
];

/** The pages whose commands and samples run. Some commands read the files of earlier ones. */
export const guides: readonly string[] = [
  ...filesIn('docs/guides'),
  ...referenceWithSamples.map((name) => `docs/reference/${name}.md`),
].sort((a, b) => (basename(a) < basename(b) ? -1 : 1));

export interface Fence {
  readonly language: string;
  readonly code: string;
}

const fence = /^```(\w*)\n([\s\S]*?)^```$/gm;

export const fencesOf = (text: string): Fence[] =>
  [...text.matchAll(fence)].map(([, language, code]) => ({ language: language!, code: code! }));

export const withoutFences = (text: string): string => text.replaceAll(fence, '');

/** As GitHub derives them from headings. */
export const anchorsOf = (page: string): string[] =>
  [...withoutFences(read(page)).matchAll(/^#+ (.+)$/gm)].map(([, title]) =>
    title!
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
