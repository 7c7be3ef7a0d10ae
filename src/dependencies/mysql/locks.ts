/** Asks the real server which connections wait for a lock, or have a snapshot. */
import type { MysqlConnection } from './connection.ts';

export type WaitKind = 'row' | 'table' | 'name' | 'sleep';

/** Unlike the tables of information_schema, this text is not cached. */
function transactionsOf(admin: MysqlConnection): string {
  const status = admin.run('show engine innodb status')[0]![2]!;
  return status.slice(status.lastIndexOf('\nTRANSACTIONS\n'));
}

/** Whether the transaction of a thread keeps a snapshot between its statements. */
export function hasSnapshot(admin: MysqlConnection, thread: number): boolean {
  if (admin.version.includes('MariaDB'))
    return transactionsOf(admin)
      .split('---TRANSACTION')
      .some((one) => one.includes(`thread id ${thread},`) && one.includes('Trx read view'));
  // MySQL leaves a transaction that has only read out of that text.
  const [[level] = []] = admin.run(
    `select isolation_level from performance_schema.events_transactions_current join performance_schema.threads using (thread_id) where processlist_id = ${thread}`,
  );
  return level === 'REPEATABLE READ';
}

/** Null while a lock is being handed over, or a deadlock is not yet resolved. */
export function waitingThreads(admin: MysqlConnection): Map<number, WaitKind> | null {
  const transactions = transactionsOf(admin);
  const forRows = [
    ...transactions.matchAll(/^LOCK WAIT.*\n(?:MySQL|MariaDB) thread id (\d+)/gm),
  ].map(([, id]) => Number(id));
  if (forRows.length > 1 && mayBeDeadlocked(admin, forRows.length)) return null;
  const waiting = new Map<number, WaitKind>(forRows.map((id) => [id, 'row']));
  for (const { 0: id, 6: state } of admin.run('show processlist')) {
    if (/^Waiting for .* lock$/.test(state ?? '')) waiting.set(Number(id), 'table');
    if (state === 'User lock') waiting.set(Number(id), 'name');
    if (state === 'User sleep') waiting.set(Number(id), 'sleep');
  }
  return waiting;
}

function mayBeDeadlocked(admin: MysqlConnection, waiting: number): boolean {
  // MariaDB counts a wait once it has looked for a deadlock.
  if (admin.version.includes('MariaDB'))
    return Number(admin.run("show status like 'Innodb_row_lock_current_waits'")[0]![1]) !== waiting;
  let edges = admin.run(
    'select requesting_engine_transaction_id, blocking_engine_transaction_id from performance_schema.data_lock_waits',
  );
  for (let before = -1; edges.length !== before;) {
    before = edges.length;
    edges = edges.filter(([, blocker], _, all) => all.some(([waiter]) => waiter === blocker));
  }
  return edges.length > 0;
}
