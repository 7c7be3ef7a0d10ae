import { useEffect, useState } from 'preact/hooks';
import { type Wanted, wantedBy } from './selection.ts';
import type { Timeline } from './timeline.ts';

const sliceMs = 12;

/** Places of the records that are wanted. Looks in slices, so that typing never waits for it. */
export function useMatches(timeline: Timeline, wanted: Wanted, version: number): readonly number[] {
  const [matches, setMatches] = useState<readonly number[]>([]);
  useEffect(() => {
    const isWanted = wantedBy(wanted);
    const { records } = timeline;
    const found: number[] = [];
    let at = 0;
    let timer = 0;
    const look = (): void => {
      const until = performance.now() + sliceMs;
      while (at < records.length) {
        if (isWanted(records[at]!)) found.push(at);
        if (++at % 256 === 0 && performance.now() > until) {
          timer = setTimeout(look) as unknown as number;
          return;
        }
      }
      setMatches(found);
    };
    look();
    return () => clearTimeout(timer);
  }, [timeline, wanted, version]);
  return matches;
}
