/** Runs a scenario as Vitest tests, one per seed. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { quote } from 'shlex';
import { describe, it, type TestContext } from 'vitest';
import { acceptedNote, suspicionLines } from './report/checked-note.ts';
import { describeFailure } from './report/terminal.ts';
import { anyTrial } from './sweep/library.ts';
import { checkLibraryVersion } from './sweep/library-version.ts';
import { planText } from './sweep/results/plan-file.ts';
import type { AnyOutcome, AnyScenarioInput } from './sweep/systems.ts';
import { anyScenario, ownSeedOf } from './sweep/systems.ts';

export interface TrialsOptions {
  /** A count (seeds 1 to n) or a list of seeds. Default: 10, or the seed of a regression. */
  readonly seeds?: number | readonly (number | string)[];
  /** Whether a suspicion fails the test. Otherwise it is an annotation. */
  readonly strict?: boolean;
  /** Whether a gap makes a trial inconclusive. Default: the scenario's `complete`. */
  readonly complete?: boolean;
  /** Wall-time limit of each trial. Default: 120,000. */
  readonly timeoutMs?: number;
}

/**
 * Declares one test per seed. A failing test prints the violation and the command that reruns it,
 * and attaches the plan. A test timeout or an interrupt aborts the trial.
 */
export function trials(
  given: AnyScenarioInput,
  { seeds: asked, timeoutMs = 120_000, strict, complete }: TrialsOptions = {},
): void {
  const { version } = createRequire(import.meta.url)('vitest/package.json');
  checkLibraryVersion('vitest', version, '3.2');
  const checked = anyScenario(given);
  const own = ownSeedOf(checked);
  const seeds = asked ?? (own === null ? 10 : [own]);
  const wanted = typeof seeds === 'number' ? Array.from({ length: seeds }, (_, i) => i + 1) : seeds;
  describe(checked.name, () => {
    for (const seed of wanted) {
      it(`seed ${seed}`, { timeout: timeoutMs }, async (context) => {
        const outcome = await anyTrial(checked, { seed, strict, complete, signal: context.signal });
        if (outcome.result.verdict !== 'pass') throw await failure(outcome, context);
        for (const line of suspicionLines(outcome.result)) await context.annotate(line, 'warning');
        const accepted = acceptedNote([outcome.result]);
        if (accepted !== null) await context.annotate(accepted);
      });
    }
  });
}

async function failure(outcome: AnyOutcome, context: TestContext): Promise<Error> {
  const { file } = context.task;
  const { scenario: name, seed } = outcome.result;
  const plan = await attached(outcome, context);
  const path = quote(relative(process.cwd(), file.filepath).replaceAll(sep, '/'));
  const again = `npx vitest run ${path} -t "${namePattern(name, seed)}"`;
  const error = new Error(`${describeFailure(outcome.result, again)}  plan saved to ${plan}`);
  error.name = outcome.result.verdict === 'fail' ? 'TrialFailed' : 'TrialInconclusive';
  // Where a trial was checked is no news.
  error.stack = `${error.name}: ${error.message}`;
  return error;
}

/**
 * Matches the test's full name, whose parts Vitest 4 joins with a space and Vitest 5 with " > ".
 * Characters that mean something to a shell or a regular expression become wildcards.
 */
function namePattern(name: string, seed: string): string {
  const literal = (text: string): string => text.replace(/[^\w-]/g, '.');
  return `${literal(name)} (> )?seed ${literal(seed)}$`;
}

/** Where vitest keeps the plan beside its results. */
async function attached({ plan, result }: AnyOutcome, { annotate }: TestContext): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-plan-'));
  const path = join(folder, `${plan.scenario}-${encodeURIComponent(plan.seed)}.json`);
  writeFileSync(path, planText(plan, result.digest));
  try {
    const annotation = await annotate('the failing plan', 'plan', {
      path,
      contentType: 'application/json',
    });
    return relative(process.cwd(), annotation.attachment?.path ?? path);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
