/** `KAFKA_*` variables, as in env files, shell scripts, Dockerfiles and Compose files. */
import { logicalLine, type Parsed } from './properties.ts';

const assignment = /^(?:export\s+|ENV\s+|-\s+(["']?))?([A-Z][A-Z0-9_]*)(?:\s*[=:]\s*|\s+)(.*)$/s;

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
  const value = parts.join('\n').split(closing)[0]!.trim();
  return { name, variable, value, length: length + parts.length - 1 };
}

const separators: Readonly<Record<string, string>> = { _: '.', __: '_', ___: '-' };

/** The rule of the Apache, Confluent and Bitnami (`KAFKA_CFG_`) images. */
export function settingName(variable: string): string {
  const [, name = ''] = /^KAFKA_(?:CFG_)?(.+)$/.exec(variable) ?? [];
  return name.toLowerCase().replace(/_{1,3}/g, (found) => separators[found]!);
}

/** Whether a value refers to a variable or a config provider. */
export const hasReference = (value: string): boolean => /\$\{[A-Za-z_][^${}]*\}/.test(value);
