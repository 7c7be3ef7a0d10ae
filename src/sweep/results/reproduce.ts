import { sep } from 'node:path';
import { quote } from 'shlex';
import { commandWords, runtime } from '../self.ts';

/** Windows accepts forward slashes, which need no quotes in any of its shells. */
const pastedWord = (word: string): string => quote(word.replaceAll(sep, '/'));

/**
 * The command that runs a seed again, with its plan if that was kept; `scenario` and
 * `outputDirectory` as the user gave them; `bug`: the injected bug.
 */
export function reproduceCommand(
  scenario: string,
  seed: string,
  plan: string | null,
  outputDirectory: string | null,
  bug: string | null = null,
  kafka?: string,
): string {
  const words = [...commandWords[runtime], 'replay', scenario, '--seed', seed];
  if (plan !== null) words.push('--plan', plan);
  if (bug !== null) words.push('--bug', bug);
  if (kafka !== undefined) words.push('--kafka', kafka);
  if (outputDirectory !== null) words.push('--output-dir', outputDirectory);
  return words.map(pastedWord).join(' ');
}

/** The flags of a sweep that decide its verdicts, and where its known failures are. */
interface SweepFlags {
  readonly bug: string | null;
  readonly kafka?: string | undefined;
  readonly strict: boolean;
  readonly complete: boolean | undefined;
  readonly outputDir: string | null;
}

/** Runs or explores a scenario with a sweep's flags. Null if `explore` would test other brokers. */
export function scenarioCommand(
  command: 'run' | 'explore',
  scenario: string,
  { bug, kafka, strict, complete, outputDir }: SweepFlags,
): string | null {
  if (command === 'explore' && (bug !== null || kafka !== undefined)) return null;
  const words = [...commandWords[runtime], command, scenario];
  if (bug !== null) words.push('--bug', bug);
  if (kafka !== undefined) words.push('--kafka', kafka);
  if (strict && command === 'run') words.push('--strict');
  if (complete !== undefined) words.push(complete ? '--complete' : '--no-complete');
  if (outputDir !== null) words.push('--output-dir', outputDir);
  return words.map(pastedWord).join(' ');
}

/** Adds the flag without which the failure of a diagnostic is only a suspicion. */
export const strictIf = (isStrict: boolean | undefined, command: string): string =>
  isStrict ? `${command} --strict` : command;

/** Adds the flags that the verdict depends on. */
export const withFlagsOf = (
  { strict, incomplete }: { readonly strict?: boolean | undefined; readonly incomplete?: boolean },
  command: string,
  complete?: boolean,
): string => strictIf(strict, incomplete && complete ? `${command} --complete` : command);

/** What goes on with a sweep that was cut off. */
export function resumeCommand(outputDirectory: string | null): string {
  const where = outputDirectory === null ? [] : ['--output-dir', outputDirectory];
  return [...commandWords[runtime], 'run', '--resume', ...where].map(pastedWord).join(' ');
}

/** Writes the pages of the last sweep, or the page of the trial whose folder is given. */
export function reportCommand(outputDirectory: string | null): string {
  const where = outputDirectory === null ? [] : [outputDirectory];
  return [...commandWords[runtime], 'report', ...where].map(pastedWord).join(' ');
}
