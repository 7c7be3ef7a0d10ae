import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Project } from '../../src/init/read/project.ts';
import { readProject } from '../../src/init/read/read-project.ts';

/** An object is written as JSON, which is also YAML. `-> path` is a link. */
export type Files = Record<string, string | object>;

export const kafka = "require('kafkajs');\n";

export function projectOf(files: Files, entry?: string): Project {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'ordeal-discover-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, 'shop', name);
    mkdirSync(dirname(path), { recursive: true });
    if (typeof content === 'string' && content.startsWith('-> '))
      symlinkSync(content.slice(3), path);
    else if (typeof content === 'string' || content instanceof Uint8Array)
      writeFileSync(path, content);
    else writeFileSync(path, JSON.stringify(content));
  }
  return readProject(join(folder, 'shop'), entry);
}

/** The project with relative paths. */
export function read(files: Files, entry?: string): Project {
  const project = projectOf(files, entry);
  return JSON.parse(JSON.stringify(project).replaceAll(`${project.root}/`, ''));
}
