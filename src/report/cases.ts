/** A sweep as test cases, for the formats that know only those: JUnit and CTRF. */

import type { RunRecord } from '../trial/run/result.ts';
import { lossNote } from './anomalies.ts';
import { hasSuspicions, suspicionLines } from './checked-note.ts';
import { mutedIn, problemsOf } from './outcome.ts';
import { withoutSecrets } from './printable.ts';
import { type Reproduce, runKey, type SweepEnd } from './reporter.ts';
import { snapshotNotices } from './snapshots.ts';
import { evidenceLine, violationInWords } from './text/words.ts';

export interface TestCase {
  /** The scenario, or `ordeal` for a problem of the whole sweep. */
  readonly suite: string;
  readonly name: string;
  readonly wallMs: number;
  /** `error`: nothing could be checked. Only `passed` and `muted` go with exit code 0. */
  readonly status: 'passed' | 'muted' | 'failed' | 'error';
  /** Why it did not pass, the most important first. */
  readonly findings: readonly Finding[];
  readonly reproduce: string | null;
  /** The allowed losses and the suspicions of a trial, and what snapshots left untested. */
  readonly note?: string | null;
}

interface Finding {
  readonly message: string;
  readonly evidence: readonly string[];
}

/** One case for each trial, then one for each problem of the whole sweep. */
export function casesOf(end: SweepEnd, reproduce: Reproduce): TestCase[] {
  const isMuted = mutedIn(end);
  const differences = new Map((end.differences ?? []).map((one) => [runKey(one), one.message]));
  const untested = snapshotNotices(end);
  const trials = end.records.map((record): TestCase => {
    const difference = differences.get(runKey(record));
    const findings = findingsOf(record);
    if (difference !== undefined) findings.push(plain(`not deterministic: ${difference}`));
    const own = isMuted(record) ? 'muted' : statuses[record.verdict];
    const status = difference === undefined ? own : 'failed';
    const notes = [
      record.expected === null && lossNote([record]),
      ...suspicionLines(record).map(withoutSecrets),
      ...(untested.get(record.scenario) ?? []),
    ];
    if (hasSuspicions(record)) notes.push(`reproduce: ${reproduce(record)}`);
    return {
      suite: record.scenario,
      name: `seed ${record.seed}`,
      wallMs: record.wallMs,
      status,
      findings,
      note: notes.filter(Boolean).join('\n') || null,
      reproduce: status === 'passed' ? null : reproduce(record),
    };
  });
  const problems = problemsOf(end).map(
    ({ kind, message }, index): TestCase => ({
      suite: 'ordeal',
      name: `problem ${index + 1}: ${kind}`,
      wallMs: 0,
      status: kind === 'known failure' ? 'failed' : 'error',
      findings: [plain(message)],
      reproduce: null,
    }),
  );
  return [...trials, ...problems];
}

const statuses = { pass: 'passed', fail: 'failed', inconclusive: 'error' } as const;

const plain = (message: string): Finding => ({ message: withoutSecrets(message), evidence: [] });

function findingsOf({ verdict, violations, reason }: RunRecord): Finding[] {
  if (verdict === 'pass') return [];
  const violated = violations.map((one) => ({
    message: withoutSecrets(`${one.property}: ${violationInWords(one)}`),
    evidence: one.evidence.map(evidenceLine).map(withoutSecrets),
  }));
  const why = reason === null ? [] : [plain(reason)];
  return verdict === 'fail' ? [...violated, ...why] : [...why, ...violated];
}
