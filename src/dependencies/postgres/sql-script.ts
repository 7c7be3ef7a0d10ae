/** Splits a script into statements as psql does, with the meta-commands of dumps and init files. */

export interface ScriptStatement {
  /** It starts with its first word. */
  readonly sql: string;
  readonly line: number;
  /** The name in the last `\connect` before it. */
  readonly database: string | null;
  /** The data of `COPY … FROM stdin`. */
  readonly copyData: string | null;
  /** It ends with `\gexec`, so each value that it returns is a statement to run. */
  readonly returnsSql: boolean;
}

const token = new RegExp(
  [
    /\s+|--.*|\\.*/,
    /[eE]'[^'\\]*(?:(?:\\[\s\S]|'')[^'\\]*)*'|'[^']*'|"[^"]*"/,
    /(\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?\1/u,
    /[\p{L}\w][\p{L}\w$]*|[\s\S]/u,
  ]
    .map(({ source }) => source)
    .join('|'),
  'uy',
);
/** These change only what psql prints or permits. */
const ignoredCommands = [
  /^\\((un)?restrict|q?echo|warn|timing|pset|x|l|d[a-z]*)\b/,
  /^\\((un)?set\s+(ON_ERROR_STOP|ECHO|QUIET|VERBOSITY)|encoding\s+(SQL_ASCII|UTF-?8))\b/,
];
const connectCommand =
  /^\\c(?:onnect)?\s+(?:-reuse-previous=\w+\s+)?(?:"dbname='(.+)'"|"(.+?)"|'(.+?)'|([^\s;:]+))/;
const routine = /^create\s+(or\s+replace\s+)?(function|procedure)\b/i;
const nesting = new Map(Object.entries({ '(': 1, ')': -1, atomic: 1, case: 1, end: -1 }));

/** Throws an Error for a meta-command that is not supported. */
export function splitScript(script: string): ScriptStatement[] {
  const statements: ScriptStatement[] = [];
  let database: string | null = null;
  let [at, line, firstLine, depth, sql] = [0, 1, 1, 0, ''];
  const take = (length: number): string => {
    const text = script.slice(at, at + length);
    at += length;
    line += text.split('\n').length - 1;
    return text;
  };
  const endStatement = (returnsSql: boolean): void => {
    let copyData: string | null = null;
    if (/^copy\b.*\bfrom\s+stdin\b/is.test(sql)) {
      const [all, data] = /^[^\n]*\n?(.*?)(?:(?<=\n)\\\.(?=\r?\n|$)|$)/s.exec(script.slice(at))!;
      take(all.length);
      copyData = data!;
    }
    if (sql !== '') statements.push({ sql, line: firstLine, database, copyData, returnsSql });
    [sql, depth] = ['', 0];
  };
  while (at < script.length) {
    if (sql === '') firstLine = line;
    const text = take(tokenLength(script, at));
    if (text === ';' && depth <= 0) endStatement(false);
    else if (/^\\gexec\b/.test(text)) endStatement(true);
    else if (connectCommand.test(text)) {
      const name = connectCommand.exec(text)!.slice(1).join('');
      if (name !== '-') database = name;
    } else if (text[0] === '\\') {
      if (ignoredCommands.some((one) => one.test(text))) continue;
      const command = text.split(/\s/)[0];
      throw new Error(`psql's ${command} is not supported: replace it with SQL (line ${line})`);
    } else if (sql !== '' || !/^(\s|--|\/\*)/.test(text)) {
      const change = nesting.get(text.toLowerCase());
      const isName = /^atomic$/i.test(text) && !/\bbegin\s+$/i.test(sql);
      if (change && !isName && (text.length === 1 || routine.test(sql))) depth += change;
      sql += text;
    }
  }
  endStatement(false);
  return statements;
}

function tokenLength(script: string, at: number): number {
  if (script.startsWith('/*', at)) {
    let depth = 0;
    for (const { 0: mark, index } of script.slice(at).matchAll(/\/\*|\*\//g)) {
      depth += mark === '/*' ? 1 : -1;
      if (depth === 0) return index + 2;
    }
  }
  token.lastIndex = at;
  return token.exec(script)![0].length;
}
