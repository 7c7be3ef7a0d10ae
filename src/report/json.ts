import { resultVersion } from '../stored/result.ts';
import type { RunRecord, ViolationReport } from '../trial/run/result.ts';
import { checkedOf } from './checked.ts';
import { hasSuspicions } from './checked-note.ts';
import { outcomeOf, problemsOf } from './outcome.ts';
import type { Reporter, Reproduce } from './reporter.ts';
import { documentReporter } from './reporter.ts';
import { evidenceLine, faultEffectInWords, targetInWords, violationInWords } from './text/words.ts';

/**
 * One JSON document, written at the end, as `docs/results.schema.json` has it: `runs`, with what to
 * do next where one did not pass, a line for each distinct failure, and `differences` where each
 * seed ran twice, `coverage` where it was asked for.
 */
export function jsonReporter(reproduce: Reproduce): Reporter {
  return documentReporter((start, end) => {
    const { records, differences, coverage, failures, replayed, idle, cut } = end;
    const { version, commit, runtime } = start;
    const runs = records.map((record) => ({ ...runOf(record), ...nextOf(record, reproduce) }));
    const sweep = {
      version,
      formatVersion: resultVersion,
      commit,
      runtime,
      cut,
      runs,
      failures,
      replayed,
      idle,
    };
    const document = {
      ...sweep,
      outcome: outcomeOf(end),
      problems: problemsOf(end),
      checked: checkedOf(end),
      ...(differences === null ? {} : { differences }),
      ...(coverage === null ? {} : { coverage }),
    };
    return `${JSON.stringify(document, null, 2)}\n`;
  });
}

/** What a reader may do about it, a person or a program: commands as they are typed. */
function nextOf(record: RunRecord, reproduce: Reproduce): object {
  if (record.verdict === 'pass' && !hasSuspicions(record)) return {};
  const again = reproduce(record);
  const shrink =
    record.violations.length === 0 ? {} : { shrink: again.replace(/ replay /, ' shrink ') };
  return { next: { reproduce: again, ...shrink } };
}

/** What others may rely on of a record; the reason stands only where there is one. */
function runOf(record: RunRecord) {
  const { scenario, seed, verdict, reason, digest, virtualMs, wallMs, events } = record;
  const { operations, points, injections, expected } = record;
  return {
    scenario,
    seed,
    verdict,
    ...(reason === null ? {} : { reason }),
    digest,
    virtualMs,
    wallMs,
    events,
    operations,
    points,
    injections,
    ...withTexts(record),
    expected,
    strict: record.strict,
    gaps: record.gaps,
    incomplete: record.incomplete,
    acceptGaps: record.acceptGaps,
    notChecked: record.notChecked,
    exercised: record.exercised,
    anomalies: record.anomalies,
    failedChecks: record.failedChecks,
    cluster: record.cluster,
    realTime: record.realTime,
    inexact: record.inexact,
    snapshots: record.snapshots,
    toolchain: record.toolchain,
    apacheKafka: record.apacheKafka,
    bug: record.bug,
    regression: record.regression,
    effects: record.effects,
    recoveries: record.recoveries,
    partitionLoad: record.partitionLoad,
    ...(record.processes === undefined ? {} : { processes: record.processes }),
    ...(record.warnings === undefined ? {} : { warnings: record.warnings }),
    ...(record.standIns === undefined ? {} : { standIns: record.standIns }),
  };
}

/** Faults and violations as JSON stores them: the data, and the same as text. */
export function withTexts({ faults, violations, suspicions }: RunRecord) {
  return {
    faults: faults.map((fault) => ({
      ...fault,
      // Programs test for this prefix.
      effect: faultEffectInWords(fault).replace(/^no effect: /, 'none: '),
      targetText: targetInWords(fault),
    })),
    violations: violations.map(withText),
    ...(suspicions && { suspicions: suspicions.map(withText) }),
  };
}

const withText = (one: ViolationReport): object => ({
  ...one,
  message: violationInWords(one),
  evidenceText: [
    ...one.evidence.map(evidenceLine),
    ...(one.brokeWith.length === 0 ? [] : [`with it broke: ${one.brokeWith.join(', ')}`]),
  ],
});
