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

/** `running`: it ran or polled. `requests`: it sent each request as soon as it had a response. */
export type LoopKind = 'running' | 'requests';

export const noBusyLoop = {
  name: 'no-busy-loop',
  sentence: 'a process was in a busy loop',
  risk: 'a process runs code from the scenario or from npm',
  say({ machine, loop, seconds }: { machine: string; loop?: LoopKind; seconds?: number }) {
    if (loop === undefined)
      return `${machine} is in a busy loop: nothing that the loop awaits takes any time`;
    const what = loop === 'requests' ? 'sent requests without a back-off' : 'ran without waiting';
    return `${machine} ${what} for ${seconds} s, with too few inputs and outputs to explain that`;
  },
} as const satisfies BaseProperty<never>;
