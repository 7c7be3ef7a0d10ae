/** The statements of one connection as fault points, and the errors that faults inject. */

import type { Protocol } from '../../services/effects/protocol.ts';
import { effectOf } from '../sql/effect.ts';
import { parserFor } from './response.ts';
import { codeOf } from './text.ts';
import { command, lengthOf, littleEndian, packet, packetsOf, preparedIn } from './wire.ts';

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

export function mysqlProtocol(): Protocol {
  /** The simulated server numbers them from 1, also those that fail. */
  const statements: string[] = [];
  const awaited: { readonly id: number; readonly request: number }[] = [];
  let sent = 0;
  return {
    request(bytes) {
      const length = lengthOf(bytes);
      if (length === null) return null;
      const request = bytes[4] ?? 0;
      // The packets of the login have later sequence numbers.
      if (bytes[3] !== 0 || !hasResponse(request)) return { length, id: null };
      const id = sent++;
      awaited.push({ id, request });
      const text = bytes.toString('utf8', 5, length);
      if (request === command.prepare) statements.push(text);
      const prepared = request === command.execute ? preparedIn(bytes, statements) : '';
      const sql = request === command.query ? text : (prepared ?? '');
      const effect = effectOf(sql);
      if (effect === undefined) return { length, id };
      const fail = (isRetriable: boolean, variant = 0) => {
        const code = errorFor(effect.operation, sql, isRetriable, variant);
        return {
          request: packet(0, [command.fail], littleEndian(code, 2), bytes.subarray(4, length)),
          response: null,
        };
      };
      return { length, id, effect, fail };
    },
    response(bytes) {
      const [first] = awaited;
      const length =
        first === undefined ? lengthOf(bytes) : (parserFor(first.request)(bytes)?.length ?? null);
      return length === null ? null : { length, id: awaited.shift()?.id ?? null };
    },
  };
}

/** Any statement can be interrupted. Only one that takes locks can fail on them. */
function errorFor(operation: string, sql: string, isRetriable: boolean, variant: number): number {
  if (operation === 'COMMIT') return commitFailed;
  const isWrite = /^(INSERT|REPLACE|UPDATE|DELETE|CALL)/.test(operation);
  if (!isRetriable && isWrite) return tableFull;
  if (!isRetriable) return operation.startsWith('SELECT ') ? denied : interrupted;
  const waits = /\b(for\s+(update|share)|share\s+mode)\b(?!.*\b(skip|nowait)\b)/is.test(
    codeOf(sql),
  );
  return isWrite || waits ? [deadlock, lockTimeout][variant % 2]! : interrupted;
}
