/** A shrunk plan as a scenario file, to be kept for good beside the code that it once broke. */
import { createHash } from 'node:crypto';
import { join, relative } from 'node:path';
import { violationInWords } from '../../report/text/words.ts';
import { planText } from '../results/plan-file.ts';
import { regressionsFolder } from '../scenarios.ts';
import type { Shrunk } from './shrink-failure.ts';

export interface RegressionFile {
  /** Of the file, without its ending. */
  readonly name: string;
  readonly text: string;
}

/** `original`: the file of the scenario that it was found in, null where a stock one is. */
export function regressionFile(
  { plan, record, signature }: Shrunk,
  original: string | null,
): RegressionFile {
  const hash = createHash('sha256').update(JSON.stringify(plan)).digest('hex').slice(0, 6);
  const name = `${signature.property}-${hash}`;
  const violation = record.violations.find(({ property }) => property === signature.property)!;
  const said = violation.words?.said ?? violationInWords(violation);
  const story = `${said}. Found in ${plan.scenario}, seed ${plan.seed}.`;
  const fields = [
    `name: ${JSON.stringify(name)},`,
    `description: ${JSON.stringify(story)},`,
    ...(record.expected === null ? [] : [`breaks: ${JSON.stringify(record.expected)},`]),
    // It makes the trial strict.
    ...(record.strict ? ['brokerChecks: true,'] : []),
    `plan: ${planText(plan).trimEnd().replaceAll('\n', '\n  ')},`,
  ];
  // What a scenario brings of its own, such as processes and checkers, is in its file.
  const from = original === null ? null : relative(regressionsFolder, original);
  const imports = ["import { scenario } from 'ordeal';"];
  if (from !== null) imports.push(`import original from ${JSON.stringify(posix(from))};`);
  const spread = from === null ? '' : '  ...original,\n';
  const body = fields.map((field) => `  ${field}\n`).join('');
  const text = `${imports.join('\n')}\n\nexport default scenario({\n${spread}${body}});\n`;
  return { name, text };
}

const posix = (path: string): string => join(path).replaceAll('\\', '/');
