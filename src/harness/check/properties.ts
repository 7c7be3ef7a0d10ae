/** The properties that the harness checks for every system. */
import type { BaseProperty } from './property.ts';

export const converges = {
  name: 'converges',
  headline: 'The cluster does not recover',
  sentence: 'after healing, the cluster did not become healthy within the time limit',
  risk: 'the cluster is unhealthy when the faults end',
  dependsOn: 'time',
  say: (c: { obstacle: string }) => c.obstacle,
} as const satisfies BaseProperty<never>;

export const unhandledException = {
  name: 'unhandled-exception',
  headline: 'An exception is not handled',
  sentence: 'a node or a client threw an exception that was not handled',
  risk: 'a fault takes effect',
  say: (c: { machine: string; message: string }) => `${c.machine} threw: ${c.message}`,
} as const satisfies BaseProperty<never>;

export const noBusyLoop = {
  name: 'no-busy-loop',
  sentence: 'a process ran an endless loop that blocked all its other work',
  risk: 'a process runs Node code from the scenario or from npm',
  say: (c: { machine: string }) =>
    `${c.machine} is in a busy loop: nothing that the loop awaits takes any time`,
} as const satisfies BaseProperty<never>;
