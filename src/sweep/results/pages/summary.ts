import { exhibitOf } from '../../../kafka-suite/bugs/registry.ts';

/** What a trial is about, and by whose wrong rule it was decided, if by any. */
export function summaryWith(summary: string, bug: string | null): string {
  const exhibit = bug === null ? undefined : exhibitOf(bug);
  return exhibit === undefined ? summary : `${summary} Injected bug ${bug}: ${exhibit.sentence}`;
}
