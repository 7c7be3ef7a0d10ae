/** The bug catalogue, from the stored results of `ordeal bugs --hunt --page scenarios/bugs.md`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { exhibits } from '../../../src/kafka-suite/bugs/registry.ts';
import type { Findings } from '../../../src/sweep/bugs/findings.ts';
import { type MutationScore, museumPage } from '../../../src/sweep/bugs/page.ts';
import { stockScenarioNames } from '../../../src/sweep/scenarios.ts';
import { generatedNote } from './markdown.ts';
import { root } from './types.ts';

const read = <T>(path: string): T => JSON.parse(readFileSync(join(root, path), 'utf8'));

export function bugsPage(): string {
  const { seed, searched, shrunk } = read<Findings>('scenarios/bugs/findings.json');
  const shown = exhibits.flatMap((exhibit) => {
    const fates = searched[exhibit.id];
    return fates === undefined ? [] : [{ exhibit, ...fates }];
  });
  const ids = [...exhibits.map(({ id }) => id), ...stockScenarioNames()];
  return museumPage(shown, {
    folder: 'scenarios/bugs',
    trials: Math.max(...shown.map(({ drawn }) => drawn.trials)),
    seed,
    mutation: read<MutationScore>('tools/mutation/score.json'),
    shrunk: ids.flatMap((id) => shrunk[id] ?? []),
  }).replace('\n\n', `\n\n${generatedNote}\n\n`);
}
