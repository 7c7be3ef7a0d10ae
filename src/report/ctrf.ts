import type { RunRecord } from '../trial/runner/result.ts';
import { evidenceLine, propertyLabel, violationInWords } from '../trial/words.ts';
import type { Reporter, Reproduce, SweepStart } from './reporter.ts';

const statuses = { pass: 'passed', fail: 'failed', inconclusive: 'other' } as const;

/** The Common Test Report Format: JSON that many dashboards and bots of CI systems read. */
export function ctrfReporter(reproduce: Reproduce): Reporter {
  let start: SweepStart | null = null;
  return {
    begin(sweep) {
      start = sweep;
      return '';
    },
    record: () => '',
    end({ records, wallMs }) {
      const { version, commit, startedMs } = start!;
      const count = (verdict: RunRecord['verdict']): number =>
        records.filter((record) => record.verdict === verdict).length;
      const results = {
        tool: { name: 'ordeal', version },
        summary: {
          tests: records.length,
          passed: count('pass'),
          failed: count('fail'),
          pending: 0,
          skipped: 0,
          other: count('inconclusive'),
          start: startedMs,
          stop: startedMs + Math.round(wallMs),
        },
        environment: { commit },
        tests: records.map((record) => testOf(record, reproduce)),
      };
      const document = { reportFormat: 'CTRF', specVersion: '0.0.0', results };
      return `${JSON.stringify(document, null, 2)}\n`;
    },
  };
}

function testOf(record: RunRecord, reproduce: Reproduce): object {
  const { scenario, seed, verdict, wallMs, violations, reason } = record;
  const test = {
    name: `${scenario} seed ${seed}`,
    status: statuses[verdict],
    duration: wallMs,
    suite: [scenario],
  };
  if (verdict === 'pass') return test;
  const broken = violations.map(
    (one) => `${propertyLabel(one.property)}: ${violationInWords(one)}`,
  );
  const message = [...broken, ...(reason === null ? [] : [reason])].join('\n');
  const proof = violations.flatMap(({ evidence }) => evidence.map(evidenceLine));
  return { ...test, message, trace: [...proof, `reproduce: ${reproduce(record)}`].join('\n') };
}
