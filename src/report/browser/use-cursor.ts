/** Where somebody is in a trial: what is wanted, what is in view, which event is selected. */
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { showing, type View, zoomed } from './canvas/view.ts';
import type { ExplorerProps } from './explorer.tsx';
import { linkTo, momentOfLink } from './link.ts';
import { everything, matchFrom, type Wanted } from './selection.ts';
import { StateAt } from './state-at.ts';
import type { Timeline } from './timeline.ts';
import { useMatches } from './use-matches.ts';

export type Cursor = ReturnType<typeof useCursor>;

export function useCursor({ timeline, version, focus, follows }: ExplorerProps) {
  const { endUs, records } = timeline;
  const [wanted, setWanted] = useState<Wanted>(everything);
  const [view, setView] = useState<View>(focus.window ?? { fromUs: 0, toUs: endUs });
  const [place, setPlace] = useState(
    () =>
      placeOfLink(timeline) ??
      placeInTrace(timeline, focus.place) ??
      placeNear(timeline, focus.atUs),
  );
  const matches = useMatches(timeline, wanted, version);
  const states = useRef(new StateAt());
  const selected = records[place] ?? null;
  const cursorUs = selected?.atUs ?? 0;
  // The state is one object that goes on: a new box tells that it has.
  const state = useMemo(() => ({ now: states.current.upTo(records, place + 1) }), [place, version]);

  const select = (next: number): void => {
    const record = records[next];
    if (record === undefined) return;
    setPlace(next);
    setView((now) => showing(now, record.atUs, endUs));
    linkTo(record.atUs, next);
  };
  const step = (by: 1 | -1): void => {
    const at = matchFrom(matches, place);
    const next = by < 0 ? at - 1 : matches[at] === place ? at + 1 : at;
    if (matches[next] !== undefined) select(matches[next]);
  };
  const zoom = (factor: number): void => setView((now) => zoomed(now, factor, cursorUs, endUs));
  const showAll = (): void => setView({ fromUs: 0, toUs: endUs });
  const pointAt = (atUs: number, machine: string | null): void =>
    select(nearest(timeline, matches, atUs, machine));

  useEffect(() => {
    const follow = (): void => select(placeOfLink(timeline) ?? 0);
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, [timeline]);

  useEffect(() => {
    if (follows !== true) return;
    setView({ fromUs: Math.max(0, endUs - followedUs), toUs: endUs });
    setPlace(records.length - 1);
  }, [follows, version]);

  const onKeyDown = (event: KeyboardEvent): void => {
    const act = keys({ step, zoom, showAll })[event.key];
    if (act === undefined || isTyping(event.target)) return;
    event.preventDefault();
    act();
  };
  const acts = { setWanted, setView, select, step, zoom, showAll, pointAt, onKeyDown };
  return { wanted, view, place, matches, selected, cursorUs, state: state.now, ...acts };
}

/** So much of a timeline that grows is in view. */
const followedUs = 15_000_000;

interface Acts {
  step(by: 1 | -1): void;
  zoom(factor: number): void;
  showAll(): void;
}

const keys = ({ step, zoom, showAll }: Acts): Readonly<Record<string, () => void>> => ({
  ArrowRight: () => step(1),
  ArrowDown: () => step(1),
  ArrowLeft: () => step(-1),
  ArrowUp: () => step(-1),
  '+': () => zoom(0.5),
  '=': () => zoom(0.5),
  '-': () => zoom(2),
  '0': showAll,
  '/': () => document.getElementById('search')?.focus(),
});

const isTyping = (target: EventTarget | null): boolean =>
  target instanceof HTMLSelectElement ||
  (target instanceof HTMLInputElement && target.type === 'search');

/** Null where the address names no moment. */
function placeOfLink(timeline: Timeline): number | null {
  const moment = momentOfLink();
  if (moment === null) return null;
  const { atUs, place, inTrace } = moment;
  if (timeline.records[place]?.atUs === atUs) return place;
  return placeInTrace(timeline, inTrace) ?? placeNear(timeline, atUs);
}

/** Operations of clients stand between the records of the trace. */
function placeInTrace({ records }: Timeline, inTrace: number): number | null {
  let left = inTrace;
  const place = records.findIndex(({ is }) => is !== 'client' && left-- === 0);
  return place < 0 ? null : place;
}

/** Of the last record by then: the state is told as that moment left it. */
const placeNear = (timeline: Timeline, atUs: number): number =>
  Math.max(0, timeline.placeAt(atUs + 1) - 1);

/** How many matches around a moment are looked at for one in a machine's lane. */
const around = 400;

/** The match closest to a moment, of that machine if it has any nearby. */
function nearest(
  timeline: Timeline,
  matches: readonly number[],
  atUs: number,
  machine: string | null,
): number {
  const { records } = timeline;
  const at = matchFrom(matches, timeline.placeAt(atUs));
  const near = matches.slice(Math.max(0, at - around), at + around);
  const own = near.filter((place) => records[place]!.machine === machine);
  const distance = (place: number): number => Math.abs(records[place]!.atUs - atUs);
  const [first = 0, ...others] = own.length > 0 ? own : near;
  return others.reduce((best, one) => (distance(one) < distance(best) ? one : best), first);
}
