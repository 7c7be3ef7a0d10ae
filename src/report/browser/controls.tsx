/** Search and filters above the timeline, and buttons for all that keys do. */

import { type Sort, sortNames, sorts, type Wanted } from './selection.ts';
import type { Timeline } from './timeline.ts';
import type { Cursor } from './use-cursor.ts';

interface ControlsProps {
  readonly timeline: Timeline;
  readonly wanted: Wanted;
  readonly hasCluster: boolean;
  readonly found: number;
  readonly cursor: Pick<Cursor, 'setWanted' | 'step' | 'zoom' | 'showAll'>;
}

export function Controls({ timeline, wanted, found, cursor, hasCluster }: ControlsProps) {
  const { setWanted, step, zoom, showAll } = cursor;
  return (
    <div class="controls" role="toolbar" aria-label="Search, filters and steps">
      <input
        id="search"
        type="search"
        placeholder="Search events  ( / )"
        aria-label="Search events"
        value={wanted.text}
        onInput={({ currentTarget }) => setWanted({ ...wanted, text: currentTarget.value })}
      />
      <output aria-live="polite">{found.toLocaleString('en')} events</output>
      <span class="buttons">
        <button type="button" title="Previous event (←)" onClick={() => step(-1)}>
          ← Previous
        </button>
        <button type="button" title="Next event (→)" onClick={() => step(1)}>
          Next →
        </button>
        <button type="button" aria-label="Zoom in" title="Zoom in (+)" onClick={() => zoom(0.5)}>
          +
        </button>
        <button type="button" aria-label="Zoom out" title="Zoom out (−)" onClick={() => zoom(2)}>
          −
        </button>
        <button type="button" title="The whole trial (0)" onClick={showAll}>
          All
        </button>
      </span>
      <Filters timeline={timeline} wanted={wanted} setWanted={setWanted} hasCluster={hasCluster} />
    </div>
  );
}

interface FiltersProps extends Pick<ControlsProps, 'timeline' | 'wanted' | 'hasCluster'> {
  setWanted(wanted: Wanted): void;
}

function Filters({ timeline, wanted, setWanted, hasCluster }: FiltersProps) {
  const offered = sortNames.filter((sort) => hasCluster || !['cluster', 'messages'].includes(sort));
  const toggled = (sort: Sort): ReadonlySet<Sort> =>
    new Set(sortNames.filter((name) => wanted.sorts.has(name) !== (name === sort)));
  const choose = (field: 'machine' | 'partition' | 'group', names: readonly string[]) =>
    names.length > 0 && (
      <select
        aria-label={`Only this ${field}`}
        value={wanted[field]}
        onChange={({ currentTarget }) => setWanted({ ...wanted, [field]: currentTarget.value })}
      >
        <option value="">any {field}</option>
        {names.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    );
  return (
    <span class="filters">
      {choose('machine', timeline.order)}
      {choose('partition', [...timeline.partitions].sort())}
      {choose('group', [...timeline.groups].sort())}
      {offered.map((sort) => (
        <label key={sort}>
          <input
            type="checkbox"
            checked={wanted.sorts.has(sort)}
            onChange={() => setWanted({ ...wanted, sorts: toggled(sort) })}
          />
          {sorts[sort].title}
        </label>
      ))}
    </span>
  );
}
