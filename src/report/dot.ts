import { hasSuspicions } from './checked-note.ts';
import type { CommandFor, Reporter, Reproduce } from './reporter.ts';
import { terminalReporter } from './terminal.ts';

const signs = { pass: '·', fail: '✗', inconclusive: '?' } as const;
const perLine = 80;

/**
 * A sign for each run; what did not pass is told at the end: a line for each failure, and what
 * could not be checked.
 */
export function dotReporter(reproduce: Reproduce, commandFor?: CommandFor): Reporter {
  const terminal = terminalReporter({ verbose: false, reproduce, commandFor });
  let said = 0;
  let undecided = '';
  return {
    ...terminal,
    record(record, like) {
      const { verdict } = record;
      if (verdict === 'inconclusive' || (verdict === 'pass' && hasSuspicions(record)))
        undecided += terminal.record(record, like);
      return `${signs[verdict]}${++said % perLine === 0 ? '\n' : ''}`;
    },
    end: (end) => `\n${undecided}${terminal.end(end)}`,
  };
}
