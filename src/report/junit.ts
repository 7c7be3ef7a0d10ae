import { casesOf, type TestCase } from './cases.ts';
import type { Reporter, Reproduce } from './reporter.ts';

const elements = { failed: 'failure', error: 'error', muted: 'skipped' } as const;

/** JUnit XML. An inconclusive trial is an error, and only a muted failure is skipped. */
export function junitReporter(reproduce: Reproduce): Reporter {
  return {
    begin: () => '',
    record: () => '',
    end(end) {
      const cases = casesOf(end, reproduce);
      const count = (status: TestCase['status']): number =>
        cases.filter((one) => one.status === status).length;
      const counts =
        `tests="${cases.length}" failures="${count('failed')}" errors="${count('error')}" ` +
        `skipped="${count('muted')}"`;
      return (
        `<?xml version="1.0" encoding="UTF-8"?>\n` +
        `<testsuite name="ordeal" ${counts} time="${seconds(end.wallMs)}">\n` +
        `${cases.map(testCase).join('')}</testsuite>\n`
      );
    },
  };
}

function testCase({ suite, name, wallMs, status, findings, reproduce, note }: TestCase): string {
  const names = `classname="${encoded(suite)}" name="${encoded(name)}"`;
  const head = `  <testcase ${names} time="${seconds(wallMs)}"`;
  if (status === 'passed' && note)
    return `${head}>\n    <system-out>${encoded(note)}</system-out>\n  </testcase>\n`;
  if (status === 'passed') return `${head}/>\n`;
  const lines = findings.flatMap(({ message, evidence }) => [message, ...evidence]);
  if (reproduce !== null) lines.push(`reproduce: ${reproduce}`);
  const element = elements[status];
  const message = encoded(`${status === 'muted' ? 'muted: ' : ''}${lines[0]}`);
  const body = `<${element} message="${message}">${encoded(lines.join('\n'))}</${element}>`;
  return `${head}>\n    ${body}\n  </testcase>\n`;
}

const seconds = (ms: number): string => (ms / 1000).toFixed(3);

const entities: Record<string, string> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\n': '&#10;',
};

/** For text and attributes; characters that XML cannot hold become a replacement. */
function encoded(text: string): string {
  return text
    .replace(/[^\t\n\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')
    .replace(/[&<>"\n]/g, (character) => entities[character]!);
}
