/** `navigator.locks`: named locks between the tasks of one process, granted in the order of request. */
import { invalidValue } from '../arguments.ts';
import { refuseOptions } from '../refusals.ts';

interface Lock {
  readonly name: string;
  readonly mode: 'exclusive' | 'shared';
}
interface Options {
  readonly mode?: Lock['mode'];
  readonly ifAvailable?: boolean;
  readonly signal?: AbortSignal;
}
type Task = (lock: Lock | null) => unknown;

export function lockManager(): object {
  const held = new Set<Lock>();
  /** Each with the function that grants it. */
  const pending = new Map<Lock, () => void>();
  const isFree = (lock: Lock, ahead: Iterable<Lock>): boolean =>
    [...held, ...ahead].every(
      ({ name, mode }) => name !== lock.name || (mode === 'shared' && lock.mode === 'shared'),
    );
  const grantWaiting = (): void => {
    const ahead: Lock[] = [];
    for (const [lock, grant] of pending) {
      if (isFree(lock, ahead)) {
        pending.delete(lock);
        held.add(lock);
        grant();
      } else ahead.push(lock);
    }
  };
  return {
    async request(name: string, first: Options | Task = {}, second?: Task): Promise<unknown> {
      const [options, task] = typeof first === 'function' ? [{}, first] : [first, second!];
      refuseOptions('navigator.locks.request', options, { steal: 'wait for the lock instead' });
      const { mode = 'exclusive', ifAvailable, signal }: Options = options;
      if (mode !== 'exclusive' && mode !== 'shared') throw invalidValue('options.mode', mode);
      signal?.throwIfAborted();
      const lock = { name: `${name}`, mode };
      if (ifAvailable && !isFree(lock, pending.keys())) return Promise.resolve(null).then(task);
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      signal?.addEventListener('abort', () => reject(signal.reason), { once: true });
      pending.set(lock, resolve);
      grantWaiting();
      try {
        await promise;
        signal?.throwIfAborted();
        return await task(lock);
      } finally {
        pending.delete(lock);
        held.delete(lock);
        grantWaiting();
      }
    },
    query: async () => ({ held: [...held], pending: [...pending.keys()] }),
  };
}
