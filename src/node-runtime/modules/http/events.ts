/** Event helpers that the HTTP client and server share. */
import type { EventEmitter } from 'node:events';
import type { ModuleContext } from '../context.ts';

/** Adds the listeners, and returns a function that removes them. */
export function listenTo(
  emitter: EventEmitter,
  listeners: Record<string, (value: never) => void>,
): () => void {
  const entries = Object.entries(listeners) as [string, () => void][];
  for (const [name, listener] of entries) emitter.on(name, listener);
  return () => {
    for (const [name, listener] of entries) emitter.off(name, listener);
  };
}

/** Publishes on one of Node's built-in diagnostics channels. */
export function publish({ module }: ModuleContext, name: string, message: object): void {
  const { channel } = module('diagnostics_channel') as typeof import('node:diagnostics_channel');
  channel(name).publish(message);
}
