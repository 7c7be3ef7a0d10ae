/** `Atomics` with one thread: nothing can end a wait early, so it is a sleep in virtual time. */
import { RefusedError } from '../loader/refused.ts';
import type { Realm } from './realm.ts';

export function simulatedAtomics(realm: Realm): unknown {
  const wait = (array: Int32Array, index: number, value: number, timeoutMs?: number): string => {
    const isInteger = [Int32Array, BigInt64Array].some((kind) => array instanceof kind);
    if (!isInteger || !(array.buffer instanceof SharedArrayBuffer)) {
      throw new TypeError('Atomics.wait needs a shared Int32Array or BigInt64Array');
    }
    const expected = typeof value === 'bigint' ? value : value | 0;
    if (Atomics.load(array, index) !== expected) return 'not-equal';
    const durationMs = Math.max(0, Number(timeoutMs));
    if (!Number.isFinite(durationMs)) {
      throw new RefusedError(
        'Atomics.wait without a timeout',
        'no other thread can end the wait; pass a timeout',
      );
    }
    realm.sleep(durationMs);
    return 'timed-out';
  };
  const waitAsync = (): never => {
    throw new RefusedError(
      'Atomics.waitAsync',
      'a machine has one thread; use a timer or a promise',
    );
  };
  const copy = Object.create(Object.prototype, Object.getOwnPropertyDescriptors(Atomics));
  return Object.assign(copy, { wait, waitAsync });
}
