/** The scenario that `init` writes. A signature shows whether the user has edited it since. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { hashOfText } from '../../base/digest.ts';
import { join } from '../../base/paths.ts';
import { type Draft, usableName } from '../draft.ts';
import { linterComments } from './exclusions.ts';
import { writeFiles } from './project-files.ts';
import { scenarioText } from './scenario-text.ts';

export const signed = (text: string): string =>
  `// \`ordeal init\` replaces this file only while it is unedited (${(hashOfText(text) >>> 0).toString(16)}).\n${text}`;

export class ScenarioFile {
  readonly name: string;
  /** From the project's folder. */
  readonly path: string;
  /** False if there was a scenario before, which an unfinished draft must not replace. */
  readonly isNew: boolean;
  readonly #folder: string;
  readonly #manifest: string;

  constructor(folder: string, manifest: string, { project }: { project: { name: string } }) {
    this.name = usableName(project.name);
    this.path = `scenarios/${this.name}.ts`;
    this.isNew = !existsSync(join(folder, this.path));
    this.#folder = folder;
    this.#manifest = manifest;
  }

  textOf(draft: Draft, note = ''): string {
    return signed(linterComments(this.#manifest) + note + scenarioText(this.name, draft));
  }

  /** Throws a UsageError. */
  saveDraft(draft: Draft): void {
    if (!this.isNew) return;
    const text = this.textOf(draft, '// TODO: `ordeal init` did not finish this draft.\n');
    this.removeUnedited();
    writeFiles(this.#folder, new Map([[this.path, text]]), new Map());
  }

  /** So that `init` can be run again when an obstacle is gone. */
  removeUnedited(): void {
    const path = join(this.#folder, this.path);
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    if (text === signed(text.slice(text.indexOf('\n') + 1))) rmSync(path);
  }
}
