/** What a test file may use unless its name ends in `.long.test.ts`. */

export interface Usage {
  events: number;
  commands: string[];
}

const mostEvents = 50_000;

export function whyTooSlow({ events, commands }: Usage): string | null {
  const remedy = 'Move the slow tests to a file that is named *.long.test.ts';
  if (commands.length > 0) return `a quick test file started ${commands[0]}. ${remedy}`;
  if (events <= mostEvents) return null;
  return `a quick test file simulated ${events} events, and the limit is ${mostEvents}. ${remedy}`;
}
