/** Adds `captureRejections` to the class of the package `events`, which takes no options. */
import type { EventEmitter } from 'node:events';
import type { Realm } from '../process/realm.ts';

export const onRejection = Symbol.for('nodejs.rejection');

type Emitter = EventEmitter & { [onRejection]?: (...values: unknown[]) => void };

export function withCapturedRejections(Plain: typeof EventEmitter, realm: Realm): unknown {
  function emit(this: Emitter, name: string, ...values: unknown[]): boolean {
    const report = (error: unknown): void =>
      realm.nextTick(() => {
        if (this[onRejection]) this[onRejection](error, name, ...values);
        else this.emit('error', error);
      });
    const listeners = this.rawListeners(name) as ((...values: unknown[]) => Promise<unknown>)[];
    for (const listener of listeners) listener.apply(this, values)?.then?.(undefined, report);
    return listeners.length > 0;
  }
  function Capturing(this: Emitter, options?: { captureRejections?: boolean }): void {
    Reflect.apply(Plain, this, []);
    if (options?.captureRejections || (Capturing as unknown as typeof Plain).captureRejections)
      capturing.add(this);
  }
  const capturing = new WeakSet<object>();
  const plainEmit = Plain.prototype.emit;
  Plain.prototype.emit = function (name, ...values): boolean {
    const captures = name !== 'error' && capturing.has(this);
    return (captures ? emit : plainEmit).call(this, name as string, ...values);
  };
  Plain.prototype.constructor = Capturing;
  return Object.defineProperties(Capturing, Object.getOwnPropertyDescriptors(Plain));
}
