import { historicalBugOf } from '../../../kafka-suite/bugs/registry.ts';

/** What a trial is about, and by whose wrong rule it was decided, if by any. */
export function summaryWith(summary: string, bug: string | null): string {
  const historicalBug = bug === null ? undefined : historicalBugOf(bug);
  return historicalBug === undefined
    ? summary
    : `${summary} Injected bug ${bug}: ${historicalBug.sentence}`;
}
