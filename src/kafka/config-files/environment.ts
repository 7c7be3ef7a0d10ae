/** `KAFKA_*` variables, as in env files, shell scripts and parts of Dockerfiles and Compose files. */
import { unquote, wordsOf } from '../../formats/shell.ts';
import { logicalLine, type Parsed } from './properties.ts';

const assignment =
  /^(?:export\s+|ENV\s+|\$env:|-\s+(["']?))?([A-Z][A-Z0-9_]*)(?:\s*[=:]\s*|\s+)(.*)$/s;

/**
 * Null if the line assigns no variable. The name is empty for a variable that is not Kafka's. The
 * length is infinite if a quote is never closed.
 */
export function parseVariable(lines: readonly string[], at: number): Parsed | null {
  const { text, length } = logicalLine(lines, at);
  const [, outerQuote = '', variable, rest] = assignment.exec(text) ?? [];
  if (variable === undefined || rest === undefined) return null;
  const name = settingName(variable);
  const quoted = outerQuote + rest;
  const [quote] = quoted;
  if (quote !== '"' && quote !== "'")
    return { name, variable, value: rest.split(/\s#/)[0]!.trim(), length };
  const closing = quote === '"' ? /(?<!\\)"/ : /'/;
  const parts = [quoted.slice(1)];
  while (!closing.test(parts.at(-1)!)) {
    const next = lines[at + length + parts.length - 1];
    if (next === undefined) return { name, variable, value: '', length: Number.POSITIVE_INFINITY };
    parts.push(next);
  }
  const value = unquote(quote + parts.join('\n').split(closing)[0]! + quote).trim();
  return { name, variable, value, length: length + parts.length - 1 };
}

/**
 * The variables of a command such as `export A=1 B=2` or `docker run -e A=1`. Null if the line is
 * a single assignment or a property, whose value may contain spaces and `=`.
 */
export function parseCommand(lines: readonly string[], at: number): Parsed[] | null {
  const { text, length } = logicalLine(lines, at);
  if (/^[a-z]\w*\.[\w.-]+[\s=:]/.test(text)) return null;
  const words = wordsOf(
    lines
      .slice(at, at + length)
      .join('\n')
      .replaceAll('\\\n', ''),
  );
  const comment = words.findIndex((one) => one.startsWith('#'));
  const found = words.slice(0, comment < 0 ? undefined : comment).flatMap((one) => {
    const [, variable, value = ''] =
      /^(?:--env=|-e)?([A-Z][A-Z0-9_]*)=(.*)$/s.exec(unquote(one.replace(/[;,]$/, ''))) ?? [];
    return variable ? [{ name: settingName(variable), variable, value: value.trim(), length }] : [];
  });
  const first = assignment.exec(text)?.[2];
  const isKafkas = (variable = ''): boolean => /^(KAFKA_|CLUSTER_ID$)/.test(variable);
  const hasOthers = found.some(({ variable }) => variable !== first && isKafkas(variable));
  const isList = /^(export|ENV)\s+\w+=/.test(text) && found.length > 1;
  return hasOthers || isList ? found : null;
}

const separators: Readonly<Record<string, string>> = { _: '.', __: '_', ___: '-' };

/** The rule of the Apache, Confluent and Bitnami (`KAFKA_CFG_`) images. */
export function settingName(variable: string): string {
  const [, name = ''] = /^KAFKA_(?:CFG_)?(.+)$/.exec(variable) ?? [];
  return name.toLowerCase().replace(/_{1,3}/g, (found) => separators[found]!);
}

/** Whether a value refers to a variable or a config provider. */
export const hasReference = (value: string): boolean => /\$\{[A-Za-z_][^${}]*\}/.test(value);
