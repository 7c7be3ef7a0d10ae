/** The wanted events around the selected one, in words. */
import { inWords, matchFrom } from './selection.ts';
import type { Timeline } from './timeline.ts';

interface EventListProps {
  readonly timeline: Timeline;
  readonly matches: readonly number[];
  /** The selected record's place in the timeline. */
  readonly place: number;
  onSelect(place: number): void;
}

const before = 8;
const shown = 24;

export function EventList({ timeline, matches, place, onSelect }: EventListProps) {
  const first = Math.max(0, Math.min(matchFrom(matches, place) - before, matches.length - shown));
  const rows = matches.slice(first, first + shown);
  if (rows.length === 0) return <p class="note">No event matches the search and the filters.</p>;
  const isHere = rows.includes(place);
  return (
    <div
      class="events"
      role="listbox"
      aria-label="Events"
      tabIndex={0}
      aria-activedescendant={isHere ? `event-${place}` : undefined}
    >
      {rows.map((at) => {
        const record = timeline.records[at]!;
        return (
          // biome-ignore lint/a11y/useKeyWithClickEvents: arrow keys step through the whole list
          <div
            key={at}
            id={`event-${at}`}
            role="option"
            tabIndex={-1}
            aria-selected={at === place}
            class={record.is}
            onClick={() => onSelect(at)}
          >
            <time>{(record.atUs / 1e6).toFixed(6)}</time> <b>{record.machine}</b>{' '}
            <span>{inWords(record)}</span>
          </div>
        );
      })}
    </div>
  );
}
