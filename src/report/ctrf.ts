import { casesOf, type TestCase } from './cases.ts';
import type { Reporter, Reproduce } from './reporter.ts';
import { documentReporter } from './reporter.ts';

/** CTRF has no status for errors, and its readers do not fail a build for `other`. */
const statuses = { passed: 'passed', failed: 'failed', error: 'failed', muted: 'skipped' } as const;

/** The Common Test Report Format: JSON that many dashboards and bots of CI systems read. */
export function ctrfReporter(reproduce: Reproduce): Reporter {
  return documentReporter((start, end) => {
    const { version, commit, startedMs } = start;
    const cases = casesOf(end, reproduce);
    const count = (status: string): number =>
      cases.filter((one) => statuses[one.status] === status).length;
    const results = {
      tool: { name: 'ordeal', version },
      summary: {
        tests: cases.length,
        passed: count('passed'),
        failed: count('failed'),
        pending: 0,
        skipped: count('skipped'),
        other: 0,
        start: startedMs,
        stop: startedMs + Math.round(end.wallMs),
      },
      environment: { commit },
      tests: cases.map(testOf),
    };
    const document = { reportFormat: 'CTRF', specVersion: '0.0.0', results };
    return `${JSON.stringify(document, null, 2)}\n`;
  });
}

function testOf({ suite, name, wallMs, status, findings, reproduce, note }: TestCase): object {
  const test = {
    name: `${suite} ${name}`,
    status: statuses[status],
    duration: wallMs,
    suite: [suite],
  };
  if (status === 'passed') return note ? { ...test, message: note } : test;
  const trace = findings.flatMap(({ evidence }) => evidence);
  if (reproduce !== null) trace.push(`reproduce: ${reproduce}`);
  const message = findings.map((one) => one.message).join('\n');
  return { ...test, rawStatus: status, message, trace: trace.join('\n') };
}
