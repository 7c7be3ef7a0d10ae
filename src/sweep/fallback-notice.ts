/** Says before any trial that this host lacks the virtual clock, whatever the command prints. */

import { writeSync } from 'node:fs';
import { printable } from '../report/printable.ts';
import { workerFlag } from './self.ts';

const announced = new Set<string>();

/** It prints each reason once. A worker leaves that to its parent. */
export function announceFallback(why: string | null | undefined): void {
  if (!why || announced.has(why) || process.argv.includes(workerFlag)) return;
  announced.add(why);
  writeSync(2, `${printable(`Real processes run in real time, because ${why}`)}\n`);
}
