/** When a waiting statement ends, and how. */
import { secondsToMicros } from '../../base/time.ts';
import type { WaitKind } from './locks.ts';
import { executionTimeout, lockTimeout, statementTimeout } from './protocol.ts';
import type { Running } from './session.ts';
import { verbOf } from './text.ts';
import { endlessS, type Timeouts } from './timeouts.ts';

export interface Deadline {
  readonly atUs: number;
  readonly outcome: NonNullable<Running['outcome']>;
}

/** Without `kind`, it is the earliest for any wait. */
export function deadlineOf(running: Running, timeouts: Timeouts, kind?: WaitKind): Deadline {
  const { timeout, text, sinceUs } = running;
  const waitsFor = (...kinds: WaitKind[]): boolean => kind === undefined || kinds.includes(kind);
  const clause = timeout?.isScaled === false && timeout.seconds;
  const limits: [seconds: number | false | undefined, Deadline['outcome']][] = [
    [waitsFor('row') && (clause || timeouts.innodb_lock_wait_timeout), lockTimeout],
    [waitsFor('table') && (clause || timeouts.lock_wait_timeout), lockTimeout],
    [waitsFor('name', 'sleep') && timeout?.isScaled && timeout.seconds, 'repeat'],
    [timeouts.max_statement_time, statementTimeout],
    [verbOf(text) === 'SELECT' && timeouts.max_execution_time! / 1000, executionTimeout],
  ];
  const [seconds, outcome] = limits.sort(([a], [b]) => (a || endlessS) - (b || endlessS))[0]!;
  return { atUs: sinceUs + Math.ceil(secondsToMicros(seconds || endlessS)), outcome };
}
