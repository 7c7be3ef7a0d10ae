/** The screen that `ordeal try` prints. */

import { printable } from '../../report/printable.ts';
import { brief } from '../../services/story/brief.ts';
import type { TriedEffect, TriedService, TryResult } from './result.ts';

const mostEffects = 12;
const mostLogLines = 10;
const mostColumns = 200;

const short = (text: string, most = mostColumns): string =>
  brief(text.replace(/\s+/g, ' ').trim(), most);

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`), ''];

const rest = ({ length }: readonly unknown[], most: number): string[] =>
  length > most ? [`and ${length - most} more, which --json lists`] : [];

export function tryText(result: TryResult): string {
  const { services, input, effects, log, suggestions, unchecked, reason } = result;
  const printed = [...new Set(log.map(({ service, text }) => `${service} | ${short(text)}`))];
  const lines = [
    ...section('Services', services.flatMap(serviceLines)),
    ...section('Input', input ? inputLines(input) : []),
    ...section('Effects', [
      ...effects.slice(0, mostEffects).flatMap(effectLines),
      ...rest(effects, mostEffects),
    ]),
    ...section('Log', [...printed.slice(0, mostLogLines), ...rest(printed, mostLogLines)]),
    ...section('To check more, add to expect. Each id must differ between inputs.', suggestions),
    ...section('The trial was inconclusive', unchecked),
    reason === null ? '✓ The input was handled.' : `✗ The input was not handled: ${reason}`,
  ];
  return `${lines.map(printable).join('\n')}\n`;
}

const serviceLines = ({ name, started, error, lacks }: TriedService): string[] => [
  started
    ? `${error ? '!' : '✓'} ${name} started${error ? `, and exited: ${error}` : ''}`
    : `✗ ${name} did not start${error ? `: ${error}` : ''}`,
  ...(lacks ? [`  ${lacks}`] : []),
];

const inputLines = ({ to, key, value, response }: NonNullable<TryResult['input']>): string[] => [
  `${to}  ${key === null ? '' : `key ${short(key)}  `}${short(value ?? 'a tombstone')}`,
  ...(response ? [`response: ${response.status} ${short(response.body)}`] : []),
];

function effectLines(effect: TriedEffect): string[] {
  const { afterMs, service, to, text, outcome, reply, site, count, ofInput, checks } = effect;
  const covered = checks && (checks.length > 0 ? `checked by ${checks.join(', ')}` : 'not checked');
  const notes = [
    site && `${site.file}:${site.line}`,
    count > 1 && `${count} times`,
    !ofInput && 'not known to come from the input',
    covered ??
      `${outcome === 'kept' ? 'reply' : outcome}: ${short(reply ?? 'no reply', 2 * mostColumns)}`,
  ];
  return [
    `${`+${afterMs} ms`.padStart(9)}  ${service} → ${to}  ${short(text)}`,
    `${' '.repeat(11)}${notes.filter(Boolean).join('; ')}`,
  ];
}
