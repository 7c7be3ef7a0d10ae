/**
 * Compares a replay with the run that was recorded. A seed and a plan give the same run only with
 * the same version of Ordeal, the same scenario, the same service code and the same toolchain.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { printable } from '../../report/printable.ts';
import { evidenceLine, faultInWords, violationInWords } from '../../report/text/words.ts';
import {
  changedFiles,
  otherToolchain,
  someOf,
  type Toolchain,
} from '../../services/commands/toolchain.ts';
import { NewerFormatError } from '../../stored/version.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { packageVersion } from '../about.ts';
import { UsageError } from '../exit.ts';
import { writeAside } from '../files/write-aside.ts';
import { notesIn, storedPlanName } from '../triage/store.ts';
import { planName, resultName } from './output.ts';
import { readStoredPlan } from './read-plan.ts';
import { readResult } from './result-file.ts';

export interface RecordedRun {
  /** The file that has the digest. */
  readonly source: string;
  readonly ordealVersion: string;
  readonly digest: string;
  /** Null if only the plan was kept. */
  readonly record: RunRecord | null;
}

/** The field `recorded` of a replay's `result.json`. */
export interface Comparison extends Omit<RecordedRun, 'record'> {
  readonly matches: boolean;
  readonly message: string;
}

/** Formats 1 and 2 do not record the version. Both releases called themselves this. */
const unrecordedVersion = '0.1.0';

/** The run that a plan file came from; null if none was recorded. Throws a UsageError. */
export function runOfPlan(plan: string): RecordedRun | null {
  // A pipe can be read only once, and the trial needs it.
  if (!existsSync(plan) || !statSync(plan).isFile()) return null;
  try {
    const { digest, ordealVersion = unrecordedVersion } = readStoredPlan(plan).recorded;
    // A hunt stops a trial at its first violation, so its digest is not that of a whole run.
    const isOfHunt = /^hunt-\d+$/.test(basename(dirname(resolve(plan))));
    const beside = basename(plan) === planName && !isOfHunt ? runIn(dirname(plan)) : null;
    if (digest === undefined || digest === beside?.digest) return beside;
    return { source: plan, ordealVersion, digest, record: null };
  } catch (error) {
    if (error instanceof InvalidInputError) throw new UsageError(`--plan: ${error.message}`);
    throw error;
  }
}

/** The run whose result is in `folder`; null if there is none. */
export function runIn(folder: string): RecordedRun | null {
  const source = join(folder, resultName);
  if (!existsSync(source)) return null;
  try {
    const { record, ordealVersion = unrecordedVersion } = readResult(source);
    return record.digest === '' ? null : { source, ordealVersion, digest: record.digest, record };
  } catch (error) {
    // The replay does not need this file, unless a newer release owns the folder.
    if (!(error instanceof UsageError) || error.cause instanceof NewerFormatError) throw error;
    process.stderr.write(`ordeal: cannot compare with the recorded run: ${error.message}\n`);
    return null;
  }
}

/** Whether the recorded run failed without ending chaos early. A repeat then needs all faults. */
export const ranInFull = (recorded: RecordedRun | null): boolean =>
  Boolean(recorded?.record?.violations.length) && recorded!.record!.chaosEndedAt === undefined;

export function compareRuns(recorded: RecordedRun, now: RunRecord, bug: string | null): Comparison {
  const { source, ordealVersion, digest } = recorded;
  if (now.realTime || (now.inexact && digest !== now.digest))
    return { source, ordealVersion, digest, ...recurrence(recorded, now) };
  const matches = digest === now.digest;
  const message = matches
    ? `This run matches the one recorded in ${source}.`
    : `This run differs from the one recorded in ${source}: its digest is ${now.digest}, ` +
      `not ${digest}. ${causeOf(recorded, bug, now.toolchain)}`;
  return { source, ordealVersion, digest, matches, message };
}

/** Inexact runs match if they violate the same property, or have the same verdict. */
function recurrence(
  { source, record }: RecordedRun,
  now: RunRecord,
): Pick<Comparison, 'matches' | 'message'> {
  const property = record?.violations[0]?.property;
  if (record !== null && property === undefined) {
    const message = `The verdict recorded in ${source} is ${record.verdict}.`;
    return { matches: record.verdict === now.verdict, message };
  }
  const matches = now.violations.some((one) => one.property === (property ?? one.property));
  const what = matches ? 'recurred' : 'did not recur. Without an exact replay, that can be chance';
  return { matches, message: `The failure recorded in ${source} ${what}.` };
}

function causeOf(
  { ordealVersion, record, source }: RecordedRun,
  bug: string | null,
  now?: Toolchain,
): string {
  if (record?.realTime) return 'It ran in real time, so its failure need not recur.';
  if (record?.bug !== undefined && record.bug !== bug) return `It ran with --bug ${record.bug}.`;
  if (ordealVersion !== packageVersion())
    return (
      `Ordeal ${ordealVersion} recorded it, and this is ${packageVersion()}. A seed gives the ` +
      'same run only within one version, and with the same plan, scenario and service code.'
    );
  const before = record?.toolchain ?? (now && toolchainOfPlan(source));
  if (before !== undefined && now === undefined)
    return 'Real processes also need the same toolchain: `ordeal replay` names what differs.';
  const difference = otherToolchain(before, now);
  if (difference !== null) return `That proves no fix, because ${difference}.`;
  const own = before && now ? changedFiles(before.ownFiles, now.ownFiles) : [];
  if (own.length > 0) return `The project has another version or build of ${someOf(own)}.`;
  if (now !== undefined)
    return 'The recorded toolchain is the same. The plan, the scenario, or a script or other file that a process reads may have changed.';
  const others = bug === null ? 'or the code of a service' : 'the code of a service or --bug';
  return `The version of Ordeal is the same, so the plan, the scenario, ${others} has changed.`;
}

/** From the result or the notes of the store beside a plan file. */
function toolchainOfPlan(plan: string): Toolchain | undefined {
  const folder = dirname(plan);
  if (!storedPlanName.test(basename(plan))) return runIn(folder)?.record?.toolchain;
  const notes = notesIn(folder, () => {}).filter((note) => note.is === 'seen');
  return notes.findLast((note) => note.plan === basename(plan))?.toolchain;
}

/** For a plan that was stored without a digest. Empty unless its toolchain is known to differ. */
export function toolchainText(plan: string, { toolchain }: RunRecord): string {
  const before = toolchain && toolchainOfPlan(plan);
  const difference = before && otherToolchain(before, toolchain);
  return difference ? textOf([`This run may not be the stored one, because ${difference}.`]) : '';
}

/** A replay that differs cannot show the recorded failure, so this prints what was stored of it. */
export function comparisonText({ matches, message }: Comparison, recorded: RecordedRun): string {
  return textOf([message, ...(matches ? [] : recordedLines(recorded))]);
}

/** Adds the comparison to the result in `folder`. Returns why that failed, or null. */
export function saveComparison(folder: string, recorded: Comparison): string | null {
  const result = JSON.parse(readFileSync(join(folder, resultName), 'utf8')) as object;
  const text = `${JSON.stringify({ ...result, recorded }, null, 2)}\n`;
  return writeAside(folder, { [resultName]: text });
}

/** What to print when the plan in `folder` violated nothing. Empty if it never did. */
export function failureNotRepeated(folder: string): string {
  const recorded = runIn(folder);
  if (!recorded?.record?.violations.length) return '';
  const message = `This run differs from the one recorded in ${recorded.source}.`;
  return textOf([`${message} ${causeOf(recorded, null)}`, ...recordedLines(recorded)]);
}

function recordedLines({ record }: RecordedRun): string[] {
  if (record === null) return [];
  const { verdict, reason, violations, faults } = record;
  const firsts = violations.filter(
    (one, at) => violations.findIndex(({ property }) => property === one.property) === at,
  );
  return [
    `The recorded verdict was: ${verdict}${reason === null ? '' : ` (${reason})`}`,
    ...firsts.flatMap((one) => [
      `  ${one.property}: ${violationInWords(one)}`,
      ...one.evidence.map((evidence) => `    ${evidenceLine(evidence)}`),
    ]),
    ...(firsts.length === 0 ? [] : faults.map((fault) => `  fault: ${faultInWords(fault)}`)),
  ];
}

const textOf = (lines: readonly string[]): string =>
  lines.map((line) => `${printable(line)}\n`).join('');
