/** Finds the handlings (one handler run for one input) that instrumented code has recorded. */

import type { Micros } from '../../base/ids.ts';
import type { Handling, WorkStep } from '../../node-runtime/probe/work.ts';
import type { ServiceProcess } from './processes.ts';

/**
 * Returns the recorded handler invocations of a process, one per input. Empty if the process is not
 * instrumented, or had more than can be recorded.
 */
export function handlingsOf({ code }: ServiceProcess): readonly Handling[] {
  const { handlings } = code.handles ?? {};
  return handlings?.isComplete ? handlings.all : [];
}

/** Returns the handler invocation for the first HTTP request from `peer` since `sentUs`. */
export function handlingOfRequest(
  server: ServiceProcess,
  peer: string,
  sentUs: Micros,
): Handling | undefined {
  const all = handlingsOf(server);
  let found: Handling | undefined;
  for (let at = all.length - 1; at >= 0 && all[at]!.atUs >= sentUs; at--) {
    const { input } = all[at]!;
    if (input.kind === 'request' && input.peer === peer) found = all[at];
  }
  return found;
}

/**
 * Whether a handler invocation was for the record at this partition and offset. `partition` is a
 * name such as `orders-0`, or `orders-0#2` if the topic was deleted and created again.
 */
export function isOfMessage({ input }: Handling, partition: string, offset: number): boolean {
  if (input.kind !== 'message' || input.offset !== offset) return false;
  return `${input.topic}-${input.partition}` === partition.replace(/#\d+$/, '');
}

/** The lines that threw an error from which the handler recovered: it caught it and continued. */
export function handledErrors(of: ServiceProcess): Set<WorkStep['site']> {
  const handled = handlingsOf(of).flatMap(({ works }) => {
    const { steps } = works[0]!;
    const caught = steps.findLastIndex(({ did }) => did === 'catch');
    const goesOn = steps.slice(caught).some(({ did }) => did === 'await');
    const errors = steps.slice(0, Math.max(0, caught)).filter(({ did }) => did === 'throw');
    const sites = errors.map(({ site }) => site);
    // Leave out a line that threw more than once: it was being retried, not recovered from.
    return goesOn ? sites.filter((one) => sites.indexOf(one) === sites.lastIndexOf(one)) : [];
  });
  return new Set(handled);
}
