/** The tables of warnings, from the comments above their rules. */
import { expect } from 'vitest';
import { builtInWarnings, type Classified } from '../../../src/services/findings/warning-rules.ts';
import { read } from '../pages.ts';
import { code, type Parts, table } from './markdown.ts';

const source = read('src/services/findings/warning-rules.ts');

/** An outcome is indented by two spaces, and a rule by four. */
function commentOf(name: string, indent: number): string {
  const pattern = `^ {${indent}}/\\*\\*((?:(?!\\*/)[^])*)\\*/\\n {${indent}}'?${name}'?[:,]`;
  const comment = new RegExp(pattern, 'm').exec(source)?.[1];
  expect(comment, `the comment of ${name}`).toBeDefined();
  return comment!.replaceAll(/\s+(\* )?/g, ' ').trim();
}

/** The gaps that a trial of any system can have, by outcome. */
const generalGaps: Readonly<Record<string, string[]>> = {
  'not-observed': [
    '`check-threw`',
    "One of the scenario's own diagnostics threw.",
    'Fix the check.',
  ],
  'fault-not-tested': [
    '`fault-without-effect`',
    'A scripted fault was skipped or had no effect, or `--kafka` cannot inject a listed kind.',
    "Change the fault's time, target or trigger.",
  ],
};

function sections(wanted: Classified['class']): string {
  const rules = [...builtInWarnings].filter(([, one]) => one.class === wanted);
  const header = ['rule', 'meaning', ...(wanted === 'not-checked' ? ['remedy'] : [])];
  return [...Map.groupBy(rules, ([, { outcome }]) => outcome)]
    .flatMap(([outcome, own]) => {
      const rows = own.map(([rule, one], at) => {
        const row = [code(rule), commentOf(rule, 4)];
        if (one.class !== 'not-checked') return row;
        const previous = own[at - 1]?.[1] as typeof one | undefined;
        return [...row, previous?.remedy === one.remedy ? 'The same.' : `${one.remedy('X')}.`];
      });
      if (outcome in generalGaps) rows.push(generalGaps[outcome]!);
      return [`### ${code(outcome)}`, commentOf(outcome, 2), table(header, rows)];
    })
    .join('\n\n');
}

export const warningsParts = (): Parts => ({
  'not-checked': sections('not-checked'),
  allowed: sections('allowed'),
  advice: sections('advice'),
});
