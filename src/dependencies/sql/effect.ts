import type { Effect } from '../../services/observed/effect-kinds.ts';

/** Undefined for a statement that neither reads nor writes rows. */
export function effectOf(sql: string): Effect | undefined {
  const text = sql.replace(/\/\*.*?\*\/|--[^\n]*/gs, ' ');
  const statements = text.split(';').map((one) => /\w+/.exec(one)?.[0].toUpperCase() ?? '');
  const verb = statements.find(
    (one) => !/^(BEGIN|START|SET|SHOW|ROLLBACK|SAVEPOINT|RELEASE|USE|)$/.test(one),
  );
  if (verb === undefined) return undefined;
  if (verb === 'COMMIT' || verb === 'END') return { effect: 'sql-commit', operation: 'COMMIT' };
  const table = /\b(?:into|update|from)\s+([\w."`]{1,100})/i.exec(text)?.[1] ?? '';
  return { effect: 'sql', operation: `${verb.slice(0, 20)} ${table.replace(/["`]/g, '')}`.trim() };
}
