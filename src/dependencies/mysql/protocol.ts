/** The errors that faults inject, and the commands that get no response. */

import { codeOf } from './text.ts';
import { command, littleEndian, packet, packetsOf } from './wire.ts';

export const [deadlock, lockTimeout] = [1213, 1205];
export const [statementTimeout, executionTimeout] = [1969, 3024];
export const [interrupted, commitFailed, tableFull, denied] = [1317, 1180, 1114, 1142];

/** By number: the SQLSTATE and the message. */
export const errors: Readonly<Record<number, string>> = {
  [deadlock]: '40001 Deadlock found when trying to get lock; try restarting transaction',
  [lockTimeout]: 'HY000 Lock wait timeout exceeded; try restarting transaction',
  [interrupted]: '70100 Query execution was interrupted',
  [statementTimeout]: '70100 Query execution was interrupted (max_statement_time exceeded)',
  [executionTimeout]:
    'HY000 Query execution was interrupted, maximum statement execution time exceeded',
  [commitFailed]: 'HY000 Got error 28 "No space left on device" during COMMIT',
  [tableFull]: 'HY000 The table is full',
  [denied]: '42000 SELECT command denied to user',
};

/** The others undo only their statement. */
export const endsTransaction = (code: number): boolean =>
  code === deadlock || code === commitFailed;

/** Replaces the last packet of a response. Results before it stay. */
export function withError(response: Buffer, code: number): Buffer {
  const packets = packetsOf(response);
  const text = `#${errors[code]!.replace(' ', '')}`;
  const error = packet(packets.pop()![3]!, [0xff], littleEndian(code, 2), text);
  return Buffer.concat([...packets, error]);
}

export const hasResponse = (request: number): boolean =>
  request !== command.quit && request !== command.longData && request !== command.closeStatement;

/** Any statement can be interrupted. Only one that takes locks can fail on them. */
export function errorFor(
  operation: string,
  sql: string,
  isRetriable: boolean,
  variant: number,
): number {
  if (operation === 'COMMIT') return commitFailed;
  const isWrite = /^(INSERT|REPLACE|UPDATE|DELETE|CALL)/.test(operation);
  if (!isRetriable && isWrite) return tableFull;
  if (!isRetriable) return operation.startsWith('SELECT ') ? denied : interrupted;
  const waits = /\b(for\s+(update|share)|share\s+mode)\b(?!.*\b(skip|nowait)\b)/is.test(
    codeOf(sql),
  );
  return isWrite || waits ? [deadlock, lockTimeout][variant % 2]! : interrupted;
}
