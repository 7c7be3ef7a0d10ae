/** The errors that faults inject. Each is one that the server can give in that state. */
import type { Document } from './bson.ts';
import { writes } from './protocol.ts';
import { nameOf } from './wire.ts';

export interface Injection {
  readonly isRetriable: boolean;
  readonly variant: number;
}

export interface ServerState {
  /** The server has run this write or commit before, so no error may say that it had no effect. */
  readonly isRepeated: boolean;
  readonly isChangeStream: boolean;
}

/** The labels are those by which a driver decides what to retry. */
export function errorFor(
  command: Document,
  { isRetriable, variant }: Injection,
  { isRepeated, isChangeStream }: ServerState,
): Document {
  const error = (code: number, codeName: string, errmsg: string, label?: string): Document => ({
    ok: 0,
    errmsg,
    code,
    codeName,
    ...(label && { errorLabels: [label] }),
  });
  const name = nameOf(command);
  const interrupted = (label?: string): Document =>
    error(11602, 'InterruptedDueToReplStateChange', 'operation was interrupted', label);
  if (isRepeated) return interrupted('RetryableWriteError');
  if (!isRetriable)
    return writes.test(name)
      ? error(14031, 'OutOfDiskSpace', 'No space left on device')
      : error(13, 'Unauthorized', `not authorized on ${command.$db} to execute command`);
  if (isChangeStream) return interrupted('ResumableChangeStreamError');
  const transient = 'TransientTransactionError';
  if (name === 'commitTransaction')
    return error(251, 'NoSuchTransaction', 'Transaction has been aborted.', transient);
  const isInTransaction = command.autocommit === false;
  if (isInTransaction && writes.test(name))
    return error(112, 'WriteConflict', 'Write conflict during plan execution', transient);
  const label = isInTransaction ? transient : command.txnNumber && 'RetryableWriteError';
  return variant % 2 === 0 && writes.test(name)
    ? error(10107, 'NotWritablePrimary', 'not primary', label)
    : interrupted(label);
}
