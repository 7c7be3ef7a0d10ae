import { counted } from '../../report/format.ts';
import type { OnShrink } from './shrink-failure.ts';

/** A line on standard error, rewritten after each run; off a terminal one for each subject. */
export function shrinkingLine(): { readonly tell: OnShrink; clear(): void } {
  const terminal = process.stderr.isTTY === true;
  let last = '';
  return {
    tell(about, runs, { faults }) {
      const text = `shrinking ${about}: ${counted(runs, 'run')}, ${counted(faults.length, 'fault')} left`;
      if (terminal) process.stderr.write(`\r\u001b[K${text}`);
      else if (about !== last) process.stderr.write(`${text}\n`);
      last = about;
    },
    clear() {
      if (terminal) process.stderr.write('\r\u001b[K');
    },
  };
}
