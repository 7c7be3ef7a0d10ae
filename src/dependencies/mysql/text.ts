/** Reads the text of a statement. */
import { anyOf } from '../../base/patterns.ts';
export const stringOrComment =
  /'[^'\\]*(?:\\.[^'\\]*)*'|"[^"\\]*(?:\\.[^"\\]*)*"|`[^`]*`|\/\*.*?\*\/|(?:--(?=\s|$)|#)[^\n]*/gs;

/** Has spaces in place of strings, quoted names and comments, and the same length. */
export const codeOf = (sql: string): string =>
  sql.replace(stringOrComment, (one) => ' '.repeat(one.length));

/** Its first word, in upper case. */
export const verbOf = (sql: string): string =>
  /\w+/.exec(sql.replace(/\/\*.*?\*\/|(--\s|#)[^\n]*/gs, ' '))?.[0].toUpperCase() ?? '';

export const isSystemDatabase = (name: string): boolean =>
  /^(mysql|sys|(information|performance)_schema)$/.test(name);

const lasting = anyOf(
  /\b(mysql|sys|performance_schema)`?\s*\.|\b(use|database)\s+`?(mysql|sys)\b/i,
  /\b(xa\s+prepare|create\s+(\w+\s+)?tablespace|into\s+(out|dump)file)\b/i,
  /(,\s*|@@)(global|persist)\W+\w+\s*=/i,
);

/** Whether it may change what dropping the trial's databases does not undo. */
export function mayOutliveTrial(sql: string): boolean {
  if (!lasting.test(sql)) return false;
  const code = sql.replace(stringOrComment, (one) => (/^[`/]/.test(one) ? one : ' '));
  return lasting.test(code) && (!/^\s*(select|show)\b/i.test(code) || /;\s*\S|file\b/i.test(code));
}
