/** Splits a script into statements as the `mysql` client does. */
import type { InitStep } from '../sql/server-options.ts';

const token =
  /'[^'\\]*(?:\\.[^'\\]*)*'|"[^"\\]*(?:\\.[^"\\]*)*"|`[^`]*`|\/\*.*?\*\/|(?:--(?=\s|$)|#)[^\n]*|\s+|./sy;
/** Every login is accepted, and the server's own settings must be the same for each trial. */
const skipped = new RegExp(
  String.raw`^((create|alter|drop|rename)\s+(user|role)|grant|revoke|flush|set\s+` +
    String.raw`(password|default\s+role|global|persist|@@global|@@session\.sql_log_bin))`,
  'i',
);
const refused =
  /^(?:source|system|\\|install|change|start\s+(?:slave|replica)|shutdown|create\s+server)\b/i;

/** Throws an Error that names the line. */
export function statementsOf(script: string, name: string): InitStep<string>[] {
  const steps: InitStep<string>[] = [];
  let database: string | null = null;
  let [at, line, firstLine, sql, delimiter] = [0, 1, 1, '', ';'];
  const end = (): void => {
    // The server runs what is in a versioned comment, as in `/*!80000 SET GLOBAL … */`.
    const plain = sql.replace(/\/\*M?!\d*|\/\*.*?\*\/|\*\//gs, ' ').trim();
    if (refused.test(plain))
      throw new Error(`line ${firstLine}: ${sql.slice(0, 40)} is not supported: remove it`);
    const used = /^use\s+`?([^`\s]+)/i.exec(sql)?.[1];
    // A database is created when it is used, so a script may find it there already.
    const command = sql.replace(
      /^(create\s+(?:database|schema))\s+(?!if\b|\/\*)/i,
      '$1 if not exists ',
    );
    if (used !== undefined) database = used;
    else if (sql !== '' && !skipped.test(plain))
      steps.push({ place: `${name}, line ${firstLine}`, database, command });
    sql = '';
  };
  while (at < script.length) {
    if (sql === '') firstLine = line;
    const change = sql === '' ? /^delimiter[ \t]+(\S+)/i.exec(script.slice(at, at + 40)) : null;
    token.lastIndex = at;
    const text =
      change?.[0] ?? (script.startsWith(delimiter, at) ? delimiter : token.exec(script)![0]);
    at += text.length;
    line += text.split('\n').length - 1;
    if (change !== null) delimiter = change[1]!;
    else if (text === delimiter) end();
    else if (sql !== '' || !/^(\s|--|#|\/\*(?!!))/.test(text)) sql += text;
  }
  end();
  return steps;
}
