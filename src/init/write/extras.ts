/** What `init` offers beside the scenario. */

import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { join } from '../../base/paths.ts';
import { isElsewhere } from '../../sweep/self.ts';
import type { Draft } from '../draft.ts';
import { linterComments } from './exclusions.ts';
import { type Files, type StepsOf, template, workflowFiles } from './project-files.ts';
import { runnerTest } from './runner-test.ts';

export interface Extra {
  /** Null if its files are there already. */
  readonly question: string | null;
  readonly files: Files;
  /** How to use it. */
  readonly step?: string;
}

/** `folders` are the packages of the services. */
export function extrasOf(
  project: string,
  manifest: string,
  name: string,
  folders: readonly string[],
  draft?: Draft | StepsOf,
): Extra[] {
  const test = runnerTest(manifest, name);
  const offer = (what: string, files: Files): Extra => {
    const paths = [...files].map(([path, { length }]) =>
      length > 1e6 ? `${path}, ${(length / 1e6).toFixed(1)} MB` : path,
    );
    const isThere = [...files.keys()].every(
      (path) => existsSync(join(project, path)) && path !== 'AGENTS.md',
    );
    return { files, question: isThere ? null : `Write ${what} (${paths.join('; ')})?` };
  };
  const command = isElsewhere && manifest === '' ? 'ordeal' : 'npx ordeal';
  const section = template('AGENTS.md').replaceAll('npx ordeal', command);
  return [
    offer('a GitHub workflow', workflowFiles(project, folders, draft)),
    ...(test === null
      ? []
      : [
          {
            ...offer(
              'a test that runs the scenario',
              new Map([[test.path, linterComments(manifest) + test.text]]),
            ),
            step: `${test.command}   # the same scenario as a test`,
          },
        ]),
    offer('a section for coding agents', new Map([['AGENTS.md', section]])),
  ];
}

/** Asks on a terminal. The end of its input declines the rest. */
export async function wanted(all: Extra[], { scenarioOnly = false }): Promise<Extra[]> {
  if (scenarioOnly) return [];
  if (!process.stdin.isTTY || !process.stdout.isTTY) return all;
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const lines = terminal[Symbol.asyncIterator]();
  const chosen: Extra[] = [];
  for (const extra of all) {
    if (extra.question !== null) {
      terminal.setPrompt(`${extra.question} [y/N] `);
      terminal.prompt();
      const { done, value } = await lines.next();
      if (done) break;
      if (!/^y/i.test(value.trim())) continue;
    }
    chosen.push(extra);
  }
  terminal.close();
  return chosen;
}
