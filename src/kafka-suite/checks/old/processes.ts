/** Properties of processes that are ordinary code for Node. */
import { property } from '../../../harness/check/property.ts';

export const neverSpins = property({
  name: 'never-spins',
  sentence: 'a process ran an endless loop that blocked all its other work',
  risk: 'a process runs Node code from the scenario or from npm',
  pledge: 'always',
  say: (c: { machine: string }) =>
    `${c.machine} is in a busy loop: nothing that the loop awaits takes any time`,
});
