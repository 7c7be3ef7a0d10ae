/** The whole trial: timeline, search, events and the cluster's state at the cursor. */

import { useMemo, useRef } from 'preact/hooks';
import { Chart } from './canvas/chart.tsx';
import { ClusterPanel } from './cluster-panel.tsx';
import { Controls } from './controls.tsx';
import { EventList } from './event-list.tsx';
import { inWords } from './selection.ts';
import { ServicesTable } from './services-table.tsx';
import type { Timeline } from './timeline.ts';
import { Traffic } from './traffic/traffic.ts';
import { TrafficChart } from './traffic/traffic-chart.tsx';
import { useCursor } from './use-cursor.ts';

export interface Focus {
  readonly partition: string;
  readonly atUs: number;
  /** Of its record in the trace; −1 where none is meant. */
  readonly place: number;
  /** Set if the scenario has `cluster: false`. */
  readonly cluster?: false;
  /** The span in which the page has every record; absent if it has the whole trace. */
  readonly window?: { readonly fromUs: number; readonly toUs: number };
}

export interface ExplorerProps {
  readonly timeline: Timeline;
  /** Rises when the timeline has grown or the theme has changed. */
  readonly version: number;
  /** Stays at the end of a timeline that grows. */
  readonly follows?: boolean;
  /** What matters most: a partition, or empty, and the moment shown first. */
  readonly focus: Focus;
}

export function Explorer(props: ExplorerProps) {
  const { timeline, version, focus } = props;
  const hasCluster = focus.cluster !== false;
  const subject = hasCluster ? 'The cluster' : 'The services';
  const cursor = useCursor(props);
  const { wanted, matches, view, place, selected, cursorUs } = cursor;
  const traffic = useRef(new Traffic()).current;
  const partition = wanted.partition || focus.partition;
  const holders = useMemo(() => timeline.holdersOf(partition), [partition, version]);
  const featured = [wanted.machine, ...holders];
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: keys of all that is in it
    <div class="explorer" onKeyDown={cursor.onKeyDown}>
      <h2>{focus.window === undefined ? 'The whole trial' : 'The trial around the failure'}</h2>
      <Controls
        timeline={timeline}
        wanted={wanted}
        cursor={cursor}
        found={matches.length}
        hasCluster={hasCluster}
      />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: arrow keys step through its events */}
      <section class="chart" tabIndex={0} aria-label="Timeline: ← and → step, + and − zoom">
        <Chart
          {...{ timeline, matches, selected, cursorUs, view, version, featured }}
          onView={cursor.setView}
          onPoint={cursor.pointAt}
        />
      </section>
      {hasCluster && timeline.hasServices && (
        <p class="legend">
          Rows of marks in a service's lane: <span class="received">records received</span>,{' '}
          <span class="committed">offsets committed</span>,{' '}
          <span class="good">records produced</span>
        </p>
      )}
      {hasCluster && (
        <TrafficChart
          curves={traffic.upTo(timeline.records)}
          nameLength={timeline.nameLength}
          view={view}
          version={version}
        />
      )}
      <p class="now" aria-live="polite">
        {selected !== null && (
          <>
            <time>{(cursorUs / 1e6).toFixed(6)} s</time> <b>{selected.machine}</b>{' '}
            {inWords(selected)}
          </>
        )}
      </p>
      <div class="columns below">
        <section aria-label="Events">
          <h3>Events</h3>
          <EventList {...{ timeline, matches, place }} onSelect={cursor.select} />
        </section>
        <section aria-label={`${subject} at this moment`}>
          <h3>
            {subject} at {(cursorUs / 1e6).toFixed(3)} s
          </h3>
          {hasCluster ? (
            <ClusterPanel state={cursor.state} partition={partition} />
          ) : (
            <div class="cluster">
              <ServicesTable state={cursor.state} hasCluster={false} />
            </div>
          )}
        </section>
      </div>
    </div>
  );
}
