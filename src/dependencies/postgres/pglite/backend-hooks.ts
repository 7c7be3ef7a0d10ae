/** Reports to a client what its backend does, and lets statements and commits take time. */
import type { Kernel } from './kernel.ts';
import { address, bufferDescriptor, firstUserOid } from './layout.ts';
import type { Hooks } from './patches.ts';
import type { Sockets } from './sockets.ts';

/** No relation has it, so its lock is always free. */
const unusedOid = firstUserOid - 1;
const transactionEvent = { commit: 0, abort: 2, beforeCommit: 5 };

export function backendHooks(
  kernel: Kernel,
  sockets: Sockets,
): Hooks<'get_database_name' | 'LockRelationOid' | 'MarkBufferDirty'> {
  const { memory } = kernel;
  const databaseAt = kernel.addressOf('MyDatabaseId');
  const descriptorsAt = kernel.addressOf('BufferDescriptors');
  const { size, file, fork, page } = bufferDescriptor;
  return {
    get_database_name: (oid) => (oid === memory.word(databaseAt) && sockets.current?.alias) || oid,
    LockRelationOid: (oid) =>
      oid >= firstUserOid && sockets.current?.skipsLocks ? unusedOid : oid,
    MarkBufferDirty(buffer) {
      // A negative number is a page of a temporary table.
      const at = memory.word(descriptorsAt) + (buffer - 1) * size;
      if (buffer > 0 && memory.word(at + fork) === 0)
        sockets.current?.onPageChange?.(memory.word(at + file), memory.word(at + page));
      return buffer;
    },
  };
}

/** Call it in the postmaster, from which every backend inherits PostgreSQL's own hooks. */
export function watchTransactions(kernel: Kernel, sockets: Sockets): void {
  const { c, memory, runtime } = kernel;
  // Both are zero unless the backend holds a lightweight lock, or must not be interrupted.
  const guards = ['InterruptHoldoffCount', 'CritSectionCount'].map((one) => kernel.addressOf(one));
  const work = (of: 'statement' | 'commit'): void => {
    if (!kernel.isResuming) {
      const us = guards.some((at) => memory.word(at)) ? 0 : sockets.current?.durationUs?.(of);
      if (!us || kernel.suspend({ on: 'work', untilUs: kernel.nowUs() + us })) return;
    }
    kernel.resume();
  };
  // This hook runs after a statement has taken its snapshot, and before it reads a row.
  const onStatement = (): number => {
    work('statement');
    return 1;
  };
  memory.setWord(
    kernel.addressOf('ExecutorCheckPerms_hook'),
    runtime.addFunction(onStatement, 'iiii'),
  );
  const onEvent = (event: number): void => {
    const xid = memory.word(address.XactTopFullTransactionId);
    if (xid === 0) return;
    if (event === transactionEvent.beforeCommit) work('commit');
    else if (event <= transactionEvent.abort)
      sockets.current?.onTransactionEnd?.(event === transactionEvent.commit, xid);
  };
  c.RegisterXactCallback!(runtime.addFunction(onEvent, 'vii'), 0);
}
