/** Writes files into a project. It never overwrites one, but it adds a section to AGENTS.md. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { UsageError } from '../../sweep/exit.ts';
import { packageRoot } from '../../sweep/self.ts';

const templates = join(packageRoot, 'templates');
const forAgents = 'AGENTS.md';

type Fate = 'written' | 'added to' | 'left as it is';

/** The text of each template, by its path with forward slashes. */
export function templateFiles(project: string): Map<string, string> {
  const paths = readdirSync(templates, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(templates, join(entry.parentPath, entry.name)).replaceAll('\\', '/'));
  const textOf = (path: string): string => {
    const text = readFileSync(join(templates, path), 'utf8');
    return path.endsWith('.yml') ? withInstalls(text, project) : text;
  };
  return new Map(paths.map((path) => [path, textOf(path)]));
}

/** `npm ci` needs npm's lock file, which a project installed with Bun does not have. */
function withInstalls(workflow: string, project: string): string {
  const has = (...names: string[]): boolean =>
    names.some((name) => existsSync(join(project, name)));
  const usesBun = has('bun.lock', 'bun.lockb') && !has('package-lock.json');
  if (!usesBun) return workflow;
  return workflow
    .replaceAll(', cache: npm', '')
    .replaceAll(
      '- run: npm ci',
      '- uses: oven-sh/setup-bun@v2\n      - run: bun install --frozen-lockfile',
    );
}

/** Returns a line for each file. Throws a UsageError if the project cannot be written to. */
export function writeFiles(project: string, files: ReadonlyMap<string, string>): string {
  const lines = [...files.keys()].sort().map((file) => {
    try {
      return `${place(join(project, file), file, files.get(file)!).padEnd(15)}${file}\n`;
    } catch (error) {
      throw new UsageError(`init: ${file} cannot be written: ${(error as Error).message}`);
    }
  });
  return lines.join('');
}

function place(target: string, file: string, text: string): Fate {
  if (!existsSync(target)) {
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text, { flag: 'wx' });
    return 'written';
  }
  if (file !== forAgents) return 'left as it is';
  const present = readFileSync(target, 'utf8');
  const [heading] = text.split('\n', 1) as [string];
  if (present.includes(heading)) return 'left as it is';
  writeFileSync(target, `${present.trimEnd()}\n\n${text}`);
  return 'added to';
}
