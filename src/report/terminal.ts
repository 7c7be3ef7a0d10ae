/** The default reporter: a line for each failure as it happens, a table at the end. */

import { microsToMs } from '../base/time.ts';
import type { Warning } from '../services/findings/warnings.ts';
import { propertyOf } from '../trial/checks/registry.ts';
import type { Injections, RunRecord, TrialResult, ViolationReport } from '../trial/run/result.ts';
import { anomalyLine, lossNote } from './anomalies.ts';
import { checkedOf } from './checked.ts';
import {
  acceptedNote,
  acceptLines,
  checkedNote,
  failedDiagnostics,
  hasSuspicions,
  lacksExpect,
  leftOutNote,
  notCheckedLines,
  toleratedNote,
} from './checked-note.ts';
import { coverageTables } from './coverage.ts';
import { effectLines } from './effects.ts';
import { findingPage, fixFor, linkTo } from './fix-guide.ts';
import {
  atCommit,
  atSecond,
  counted,
  duration,
  grouped,
  inShort,
  isCommit,
  table,
} from './format.ts';
import { editNote, mutedIn, outcomeOf, problemsOf } from './outcome.ts';
import { skewTable } from './partition-load.ts';
import { shortPass } from './pass/short-pass.ts';
import { printable } from './printable.ts';
import {
  type CommandFor,
  type Difference,
  type DistinctFailure,
  groupByScenario,
  type Replayed,
  type Reporter,
  type Reproduce,
  type SweepEnd,
  type SweepProblem,
} from './reporter.ts';
import {
  bugInWords,
  identityOf,
  lackCluster,
  printedElsewhere,
  regressionLines,
  serviceTable,
  standInLines,
  stepsOf,
  storyLines,
  warningLines,
} from './services.ts';
import { snapshotLines } from './snapshots.ts';
import {
  evidenceInWords,
  faultInWords,
  propertyInWords,
  timeOf,
  violationInWords,
} from './text/words.ts';

export interface TerminalOptions {
  /** Adds a line for each passing run, and the details that a short pass leaves out. */
  readonly verbose: boolean;
  readonly reproduce: Reproduce;
  /** Missing where the scenarios' files are unknown, as in a merge. */
  readonly commandFor?: CommandFor | undefined;
}

export function terminalReporter(options: TerminalOptions): Reporter {
  let planned: number | null = 0;
  const printed = new Set<string>();
  const progressOf = ({ warnings = [] }: RunRecord): string =>
    warnings
      .filter(({ outcome, message }) => outcome === 'progress' && !printed.has(message))
      .map(({ message }) => {
        printed.add(message);
        return `${printable(message)}\n`;
      })
      .join('');
  const resultOf: NonNullable<Reporter['record']> = (record, like) => {
    if (record.verdict === 'pass' && !hasSuspicions(record))
      return options.verbose ? `${passLine(record)}\n` : '';
    const again = options.reproduce(record);
    if (like === null || options.verbose) return describeFailure(record, again);
    return (
      `${mark(record)} ${record.scenario}  seed ${record.seed}  same ${record.verdict === 'fail' ? 'failure' : 'reason'} as seed ` +
      `${like}: ${again}\n`
    );
  };
  return {
    begin(sweep) {
      planned = sweep.runs;
      const scenarios = counted(sweep.scenarios.length, 'scenario');
      return (
        `ordeal ${sweep.version}${atCommit(sweep.commit)} on ${sweep.runtime}: ` +
        `${scenarios}, ${planned === null ? 'as many runs as fit' : counted(planned, 'run')}\n`
      );
    },
    replayed: (known) =>
      `replayed known failures:\n${known.map((one) => `  ${replayedLine(one)}\n`).join('')}`,
    record: (record, like) => progressOf(record) + resultOf(record, like),
    end(end) {
      const { records } = end;
      const summary = records.length === 0 ? '' : `${summaryTable(records)}\n\n`;
      const isPass = outcomeOf(end) === 'pass' && end.failures.length === 0;
      const isShort = isPass && records.length > 0 && !options.verbose && end.coverage === null;
      const body = isShort
        ? regressionLines(records) + shortPass(end, options.commandFor)
        : details(end);
      return `\n${summary}${skewTable(records)}${body}${closing(end, planned)}`;
    },
  };
}

function details(end: SweepEnd): string {
  const { records } = end;
  const checked = checkedOf(end);
  const coverage = end.coverage === null ? '' : `${coverageTables(end.coverage, checked)}\n`;
  const anomalies = coverage === '' ? anomalyLine(checked, records, '--coverage lists them') : '';
  const failures = end.failures.length === 0 ? '' : `${failureTable(end.failures)}\n\n`;
  const isListed = ({ outcome = '' }: Warning): boolean =>
    coverage !== '' || !printedElsewhere.includes(outcome);
  const warnings =
    warningLines(records, isListed) + standInLines(records) + regressionLines(records);
  const services = serviceTable(records) + effectLines(records) + snapshotLines(end);
  const notChecked = notCheckedLines(records, coverage !== '');
  return `${services}${warnings && `${warnings}\n`}${coverage}${failures}${anomalies}${notChecked}${acceptLines(records)}`;
}

/**
 * For each property broken: its first violation with a timeline, how many more, and how to
 * reproduce it.
 */
export function describeFailure(record: TrialResult, reproduce: string): string {
  const heads = [record.violations, record.suspicions ?? []].flatMap((all) =>
    [...Map.groupBy(all, (one) => `${one.property} ${one.knownFinding}`).values()].map((same) =>
      describeProperty(record, same),
    ),
  );
  for (const line of failedDiagnostics(record))
    heads.push(`! suspicion  ${record.scenario}  seed ${record.seed}\n  ${printable(line)}\n`);
  if (record.verdict === 'pass' && hasSuspicions(record))
    heads.push(
      record.apacheKafka
        ? "  On Apache Kafka, a suspicion may only show a difference from Ordeal's own broker.\n"
        : "  A suspicion is about Ordeal's own cluster, and fails a trial only with --strict.\n",
    );
  if (record.reason !== null) {
    heads.push(
      `${mark(record)} ${record.scenario}  seed ${record.seed}\n  ${printable(record.reason)}\n`,
    );
  }
  heads.push(witnessLine(record));
  if (record.bug !== undefined) heads.push(`  ${bugInWords(record.bug)}\n`);
  if (record.needsFault !== undefined)
    heads.push(
      record.needsFault
        ? '  needs a fault: it does not happen with the same inputs and no faults\n'
        : '  needs no fault: the service also fails with the same inputs and no faults\n',
    );
  const notes = record.warnings?.filter(({ outcome }) => outcome === 'explanation') ?? [];
  for (const [rule, same] of Map.groupBy(notes, (one) => one.rule))
    for (const { message } of same.slice(0, 3))
      heads.push(
        `  ${rule === 'rejected-by-broker' ? 'broker log' : 'note'}: ${printable(message)}\n`,
      );
  const faults = record.faults.length;
  const effective = record.faults.filter((fault) => fault.tookEffect).length;
  const ended = record.chaosEndedAt === undefined ? '' : ', none after the loss was noticed';
  const plan = `  plan: ${counted(faults, 'fault')}, ${effective} took effect${ended}   ${identityOf(record)}\n`;
  return `\n${heads.join('')}${record.digest === '' ? '' : plan}  reproduce: ${reproduce}\n`;
}

/** For a failure of the cluster; empty for any other result. */
function witnessLine({ verdict, violations, expected }: TrialResult): string {
  const unexpected = violations.filter(
    ({ property }) => verdict === 'fail' && property !== expected,
  );
  const tiers = unexpected.flatMap(({ property, brokeWith }) =>
    [property, ...brokeWith].map((name) => propertyOf(name)?.tier),
  );
  if (tiers.includes('guarantee')) return '  seen by: clients\n';
  return tiers.length > 0 && tiers.every((tier) => tier === 'diagnostic')
    ? '  seen by: a diagnostic check only; no guarantee was violated\n'
    : '';
}

function describeProperty(
  record: TrialResult,
  [first, ...more]: readonly ViolationReport[],
): string {
  const violation = first!;
  const { property } = violation;
  const isSuspicion = record.suspicions?.includes(violation) === true;
  const steps = stepsOf(violation);
  const lines = steps.length > 0 ? storyLines(steps) : timelineOf(record, violation).map(printable);
  const timeline = lines.map((line) => (line === '' ? '\n' : `    ${line}\n`));
  const others =
    more.length === 0
      ? ''
      : `    and ${more.length} more, for example: ${printable(violationInWords(more.at(-1)!))}\n`;
  const heading = fixFor(violation);
  const fix = heading === undefined ? '' : `  how to fix: ${printable(linkTo(heading))}\n`;
  const { knownFinding: id } = violation;
  const known = id === undefined ? '' : `  known finding: ${id} (${printable(findingPage(id))})\n`;
  const label = property;
  const isAllowed = record.verdict === 'pass';
  const prefix = property === record.expected ? 'expected' : isAllowed ? 'allowed' : null;
  const title = prefix === null ? label : `${prefix} violation: ${label}`;
  const head = isSuspicion ? `! suspicion: ${label}` : `${mark(record)} ${title}`;
  return (
    `${head}  ${record.scenario}  seed ${record.seed}  ` +
    `(${atSecond(violation.at)})\n  ${propertyInWords(violation)}:\n` +
    `  ${printable(violationInWords(violation))}\n${timeline.join('')}${others}${known}${fix}`
  );
}

const mostFaultsTold = 4;

/** The evidence and the last faults before it, in order of time; what has no time comes last. */
function timelineOf(record: TrialResult, { at, evidence, brokeWith }: ViolationReport): string[] {
  const timed = evidence.map((one) => ({ one, ms: timeInMs(one) }));
  const ends = evidence.map(endInMs).filter((ms) => ms !== null);
  const endMs = ends.length > 0 ? Math.max(...ends) : at;
  const faults = record.faults
    .filter((fault) => fault.tookEffect && fault.at <= endMs)
    .slice(-mostFaultsTold)
    .map((fault) => ({ ms: fault.at, text: faultInWords(fault) }));
  const proof = timed.map(({ one, ms }) => ({ ms: ms ?? Infinity, text: evidenceInWords(one) }));
  const lines = [...faults, ...proof]
    .sort((a, b) => (a.ms === b.ms ? 0 : a.ms - b.ms))
    .map(({ ms, text }) => (ms === Infinity ? text : `${atSecond(ms)}  ${text}`));
  return brokeWith.length === 0
    ? lines
    : [...lines, `also violated as a consequence: ${brokeWith.join(', ')}`];
}

function timeInMs(evidence: ViolationReport['evidence'][number]): number | null {
  const atUs = timeOf(evidence);
  return atUs === null ? null : microsToMs(atUs);
}

/** What was acknowledged after all took until then: what hit on the way belongs to it. */
function endInMs(evidence: ViolationReport['evidence'][number]): number | null {
  if (evidence.is !== 'send' || evidence.outcome !== 'ok') return timeInMs(evidence);
  return microsToMs(evidence.completedUs);
}

function mark(record: TrialResult): string {
  return record.verdict === 'pass' ? '✓' : record.verdict === 'fail' ? '✗' : '?';
}

function passLine(record: RunRecord): string {
  const note = passNote([record]);
  const broke = note === null ? '' : `, ${note}`;
  return `✓ ${record.scenario}  seed ${record.seed}  ${record.realTime ? 'real time' : record.digest}  ${duration(record.wallMs)}${broke}`;
}

function replayedLine(replayed: Replayed): string {
  const { outcome, muted, id, scenario, reproduce, isSuspicion, otherToolchain } = replayed;
  const doubt = otherToolchain
    ? printable(` (it may not be fixed, because ${otherToolchain})`)
    : '';
  const mute = muted === null ? '' : ` (muted: ${muted})`;
  const again = outcome === 'still fails' && muted === null ? `: ${reproduce}` : '';
  return `${outcome}  ${id}  ${scenario}${isSuspicion ? ' (only with --strict)' : ''}${editNote(replayed)}${doubt}${mute}${again}`;
}

/** A line for each distinct failure, with the command that replays the smallest plan below it. */
export function failureTable(failures: readonly DistinctFailure[]): string {
  const hasCommits = failures.some(({ since }) => isCommit(since));
  const header = [
    'failure',
    'status',
    'seeds',
    'first seed',
    'smallest plan',
    ...(hasCommits ? ['since'] : []),
  ];
  const rows = failures.map((one) => [
    one.id,
    one.status,
    String(one.seeds),
    `${one.scenario} ${one.first}`,
    smallestInWords(one),
    ...(hasCommits ? [isCommit(one.since) ? one.since : ''] : []),
  ]);
  const [heading, rule, ...lines] = table(header, rows).split('\n');
  const told = lines.map((line, index) => `${line}\n  ${failures[index]!.reproduce}`);
  return [heading, rule, ...told].join('\n');
}

/** What is left of a failure. */
export function smallestInWords({ story, faults, records }: DistinctFailure): string {
  const count = counted(faults, 'fault');
  if (story === null) return `${count}, not shrunk`;
  return `${records === null ? count : `${count}, ${counted(records, 'record')}`}: ${inShort(story)}`;
}

function summaryTable(records: readonly RunRecord[]): string {
  const { header, rows } = scenarioRows(records);
  return table(header, rows);
}

/** What became of each scenario. */
export function scenarioRows(records: readonly RunRecord[]): {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
} {
  const header = [
    'scenario',
    'seeds',
    'verdict',
    'virtual time',
    'wall time',
    'speed-up',
    'acknowledged',
    'faults that took effect',
  ];
  const rows = [...groupByScenario(records)].map(([name, runs]) => scenarioRow(name, runs));
  const shown = (row: string[]): string[] =>
    lackCluster(records) ? row.toSpliced(header.indexOf('acknowledged'), 1) : row;
  return { header: shown(header), rows: rows.map(shown) };
}

function scenarioRow(name: string, runs: readonly RunRecord[]): string[] {
  const total = (pick: (run: RunRecord) => number): number =>
    runs.reduce((sum, run) => sum + pick(run), 0);
  const [virtualMs, wallMs] = [total((run) => run.virtualMs), total((run) => run.wallMs)];
  const affected = (pick: (of: Injections) => number): number =>
    total(({ injections }) => Object.values(injections).reduce((sum, of) => sum + pick(of), 0));
  return [
    name,
    String(runs.length),
    verdictOf(runs),
    duration(virtualMs),
    duration(wallMs),
    `${grouped(virtualMs / Math.max(wallMs, 0.001))}×`,
    grouped(total((run) => run.operations.acknowledged)),
    `${affected((of) => of.effective)}/${affected((of) => of.planned)}`,
  ];
}

function verdictOf(runs: readonly RunRecord[]): string {
  const failed = runs.filter((run) => run.verdict === 'fail').length;
  const inconclusive = runs.filter((run) => run.verdict === 'inconclusive').length;
  if (failed > 0) return `FAIL ${failed} of ${runs.length}`;
  if (inconclusive > 0) return `inconclusive ${inconclusive} of ${runs.length}`;
  const note = passNote(runs);
  return note === null ? 'pass' : `pass (${note})`;
}

/** What passing runs of one scenario say beside their verdict. */
function passNote(runs: readonly RunRecord[]): string | null {
  const { expected } = runs[0]!;
  const notes =
    expected === null
      ? [lossNote(runs), toleratedNote(runs), checkedNote(runs), leftOutNote(runs)]
      : [`expected violation: ${expected}`];
  return [...notes, acceptedNote(runs)].filter((note) => note !== null).join('; ') || null;
}

/** Two runs of a seed that were not the same. */
export const differenceLine = ({ scenario, seed, message }: Difference): string =>
  `✗ not deterministic: ${scenario} seed ${seed}: ${message}\n`;

function problemLine({ kind, message }: SweepProblem): string {
  const sign = kind === 'known failure' || kind === 'error' ? '✗' : '?';
  return `${sign} ${kind === 'idle fault' ? '' : `${kind}: `}${printable(message)}\n`;
}

function closing(end: SweepEnd, planned: number | null): string {
  const passes = end.records.filter((record) => record.verdict === 'pass');
  const passed = passes.length;
  const differing = (end.differences ?? []).map(differenceLine);
  const verified =
    end.differences === null
      ? ''
      : `each seed ran twice: ${counted(end.differences.length, 'difference')}\n`;
  const all = planned === null ? '' : ` of ${planned}`;
  const cut = end.cut === null ? '' : `${end.cut}: ${end.records.length}${all} runs done; `;
  // The table of failures already lists those that a seed found again.
  const replayed = end.replayed.filter(({ id }) => !end.failures.some((one) => one.id === id));
  const problems = problemsOf({ ...end, replayed }).map(problemLine);
  const muted = end.records.filter(mutedIn(end)).length;
  const note = passed > 0 && passes.every(lacksExpect) ? ` (${checkedNote(passes)})` : '';
  const suspected = passes.filter(hasSuspicions).length;
  const suspicions = suspected === 0 ? '' : ` (${suspected} with suspicions)`;
  const counts = `${passed} passed${note}${suspicions}, ${end.records.length - passed} did not${muted === 0 ? '' : ` (${muted} muted)`}`;
  return (
    `${differing.join('')}${problems.join('')}${verified}${cut}${counts}, in ${duration(end.wallMs)}; ` +
    `results in ${end.outputDirectory}\n`
  );
}
