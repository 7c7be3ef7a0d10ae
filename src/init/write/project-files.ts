/** Writes files into a project. It never overwrites one, but it adds a section to AGENTS.md. */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { UsageError } from '../../sweep/exit.ts';
import { packageRoot } from '../../sweep/self.ts';
import { installSteps, keptTarball, outsidePackage } from './install-steps.ts';

const templates = join(packageRoot, 'templates');
const forAgents = 'AGENTS.md';

type Fate = 'written' | 'added to' | 'left as it is';

/**
 * The text of each template, by its path with forward slashes. The workflow also installs the
 * packages of `folders`.
 */
export function templateFiles(
  project: string,
  folders: readonly string[] = [],
): Map<string, string> {
  const paths = readdirSync(templates, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(templates, join(entry.parentPath, entry.name)).replaceAll('\\', '/'));
  const textOf = (path: string): string => {
    const text = readFileSync(join(templates, path), 'utf8');
    return path.endsWith('.yml') ? withInstalls(text, project, folders) : text;
  };
  return new Map(paths.map((path) => [path, textOf(path)]));
}

function withInstalls(workflow: string, project: string, folders: readonly string[]): string {
  const steps = installSteps(project, folders).join('\n      ');
  const text = workflow.replaceAll('- run: npm ci', () => steps);
  return existsSync(join(project, 'package-lock.json'))
    ? text
    : text.replaceAll(', cache: npm', '');
}

/**
 * Returns a line for each file, and a note if the workflow needs Ordeal's tarball. Throws a
 * UsageError if the project cannot be written to.
 */
export function writeFiles(project: string, files: ReadonlyMap<string, string>): string {
  const all = new Map<string, string | Uint8Array>(files);
  const outside = outsidePackage(project)?.path;
  let note = '';
  if (outside !== undefined && [...files.values()].some((text) => text.includes(keptTarball))) {
    const isTarball = statSync(outside, { throwIfNoEntry: false })?.isFile();
    if (isTarball) all.set(keptTarball, readFileSync(outside));
    note =
      `\nOrdeal is installed from ${outside}, which a fresh checkout does not have.\n` +
      `The workflow installs the tarball ${keptTarball}${isTarball ? '' : ': make it with npm pack'}. ` +
      'Commit it (git add -f), and replace it when you upgrade.\n';
  }
  const lines = [...all.keys()].sort().map((file) => {
    try {
      return `${place(join(project, file), file, all.get(file)!).padEnd(15)}${file}\n`;
    } catch (error) {
      throw new UsageError(`init: ${file} cannot be written: ${(error as Error).message}`);
    }
  });
  return lines.join('') + note;
}

function place(target: string, file: string, text: string | Uint8Array): Fate {
  if (!existsSync(target)) {
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text, { flag: 'wx' });
    return 'written';
  }
  if (file !== forAgents) return 'left as it is';
  const present = readFileSync(target, 'utf8');
  const [heading] = String(text).split('\n', 1) as [string];
  if (present.includes(heading)) return 'left as it is';
  writeFileSync(target, `${present.trimEnd()}\n\n${text}`);
  return 'added to';
}
