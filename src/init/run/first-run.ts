/** Runs the text of a scenario once without faults, and removes the checks that saw no writes. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, nativePath } from '../../base/paths.ts';
import type { HandledSummary } from '../../kafka-services/handled/check.ts';
import { violationInWords } from '../../report/text/words.ts';
import type { Workers } from '../../sweep/workers/workers.ts';
import { addObstacle, type Draft } from '../draft.ts';
import { captureRecords } from '../steps.ts';
import { checkedIn, inputName } from '../write/inventory.ts';
import { scenarioText } from '../write/scenario-text.ts';

/** With fewer, a short trial may have none, and would be inconclusive. */
const leastWriting = 3;
const inputsPerLoad = 20;

/** Returns the verdict, with its reason. */
export async function runWithoutFaults(
  name: string,
  draft: Draft,
  workers: Workers,
): Promise<string> {
  // The scenario itself may be one that the user has edited. Its relative paths hold here too.
  let folder: string | undefined;
  const seconds = draft.loads.map(({ perSecond }) => Math.ceil(inputsPerLoad / perSecond));
  const chaosMs = 1000 * Math.min(60, Math.max(seconds.length > 0 ? 5 : 30, ...seconds));
  try {
    folder = mkdtempSync(nativePath(join(draft.project.root, '.ordeal-')));
    const file = join(folder, `${name}.ts`);
    writeFileSync(file, scenarioText(name, draft, chaosMs));
    const { record, handled = [] } = await workers.request('trial', {
      scenario: file,
      seed: '1',
      facts: ['handled'],
      // Gaps are expected here, because this trial decides which checks the draft keeps.
      complete: false,
    });
    const { verdict, reason, violations } = record;
    // That reason comes last, and ends with the check that has it.
    draft.isBlocked = verdict === 'inconclusive' && !reason!.startsWith('handled ');
    // If nothing works yet, the checks stay for when it does.
    if (!draft.isBlocked || handled.some(({ writing }) => writing >= leastWriting))
      prune(draft, handled);
    if (draft.isBlocked) return `inconclusive: ${reason}`;
    if (verdict === 'fail') return `FAIL: ${violationInWords(violations[0]!)}`;
    return checkedIn(draft).size > 0 ? 'pass' : 'pass, but no input is checked for loss';
  } catch (error) {
    draft.isBlocked = true;
    return `it cannot run: ${(error as Error).message.replace(`${folder}`, 'scenarios')}`;
  } finally {
    if (folder) rmSync(folder, { recursive: true });
  }
}

function prune(draft: Draft, summaries: readonly HandledSummary[]): void {
  for (const { from, released, writing, to } of summaries) {
    draft.handled[from] = to;
    if (writing >= leastWriting) continue;
    delete draft.handled[from];
    draft.reasons[inputName(draft, from)] =
      released === 0
        ? 'no input was committed or accepted'
        : `${writing} of ${released} inputs caused a write`;
  }
  const load = draft.loads.find(({ kind, isCaptured }) => kind === 'topic' && !isCaptured);
  if (load && checkedIn(draft).size === 0)
    addObstacle(
      draft,
      null,
      `The guessed records for ${load.target} caused no writes.`,
      captureRecords(load.target),
    );
}
