/**
 * The picture of a story: a row for each machine, a column for each line. It shows who had the
 * record, who led, and what hit, so that one sees where they part. Time is as the story has it:
 * columns stand equally far apart, whatever lies between.
 */
import { microsToMs } from '../../base/time.ts';
import type { Bar, BarSort, Lane, Moment, Story } from '../story/moment.ts';
import { html, type Markup } from './markup.ts';

const head = 22;
const row = 34;

export function course(story: Story): Markup | null {
  const { moments, turn, lanes } = story;
  if (lanes.length === 0) return null;
  const height = head + lanes.length * row;
  const place = placing(moments);
  const seconds = ({ atUs }: Moment, digits: number): string =>
    (microsToMs(atUs) / 1000).toFixed(digits);
  const isClose = (one: Moment, at: number): boolean =>
    at > 0 && seconds(one, 2) === seconds(moments[at - 1]!, 2);
  const digits = moments.some(isClose) ? 3 : 2;
  const columns = moments.map((moment, at) => {
    const x = percent(columnOf(at, moments.length));
    const kind = at === turn ? 'column turn' : 'column';
    return html`<line class="${kind}" x1="${x}" x2="${x}" y1="${head}" y2="${height}"/>
<text class="time" x="${x}" y="13">${seconds(moment, digits)}</text>`;
  });
  const bars = lanes.flatMap(({ bars }, lane) =>
    bars.filter(isOwn).map((bar) => barOf(bar, head + lane * row, place)),
  );
  const marks = moments.map((moment, at) => markOf(moment, at, story));
  const names = lanes.map(({ machine }) => html`<li>${machine}</li>`);
  return html`<figure class="course"><ul aria-hidden="true">${names}</ul>
<svg role="img" aria-label="${described(lanes)}" height="${height}" width="100%">
${columns}${bars}${marks}</svg>
<figcaption>${legend(lanes)}</figcaption></figure>`;
}

const columnOf = (at: number, count: number): number => (at + 0.5) / count;

const percent = (share: number): string => `${(100 * share).toFixed(2)}%`;

/** From a time to its share of the width: straight between two neighbouring columns. */
function placing(moments: readonly Moment[]): (atUs: number) => number {
  const knots = moments.map(({ atUs }, at) => [atUs, columnOf(at, moments.length)] as const);
  return (atUs) => {
    const next = knots.findIndex(([knotUs]) => knotUs >= atUs);
    if (next === 0) return atUs < knots[0]![0] ? 0 : knots[0]![1];
    if (next < 0) return 1;
    const [[beforeUs, from], [afterUs, to]] = [knots[next - 1]!, knots[next]!];
    return from + ((to - from) * (atUs - beforeUs)) / (afterUs - beforeUs);
  };
}

/** Where each sort stands in its row, and how tall it is. */
const shapes: Readonly<Record<BarSort, readonly [top: number, height: number]>> = {
  affected: [2, 30],
  down: [2, 30],
  paused: [2, 30],
  leads: [3, 4],
  owns: [3, 4],
  has: [12, 10],
};

function barOf({ is, what, fromUs, toUs }: Bar, y: number, place: (atUs: number) => number) {
  const [from, to] = [place(fromUs), place(toUs)];
  // What is over between two columns and is not told of would only be a speck.
  if (to - from < 0.004) return null;
  const [top, height] = shapes[is];
  const said = is === 'affected' ? what.replaceAll('-', ' ') : names[is];
  return html`<rect class="${is}" x="${percent(from)}" y="${y + top}" width="${percent(to - from)}"
height="${height}"><title>${said}</title></rect>`;
}

function markOf(moment: Moment, at: number, { moments, lanes, turn }: Story): Markup {
  const x = percent(columnOf(at, moments.length));
  const named = concerned(moment)
    .map((name) => lanes.findIndex(({ machine }) => machine === name))
    .filter((lane) => lane >= 0);
  // What nobody of the picture did, such as a read, its leader answered.
  const rows = named.length > 0 ? named : [Math.max(0, lanes.findIndex(leadsAt(moment.atUs)))];
  const first = rows[0]!;
  const middle = (lane: number): number => head + lane * row + row / 2;
  const ends = [middle(Math.min(first, ...rows)), middle(Math.max(first, ...rows))];
  const dots = rows.slice(1).map((lane) => html`<circle cx="${x}" cy="${middle(lane)}" r="4"/>`);
  return html`<g class="${at === turn ? 'mark turn' : 'mark'}">
<line x1="${x}" x2="${x}" y1="${ends[0]!}" y2="${ends[1]!}"/>${dots}
<circle cx="${x}" cy="${middle(first)}" r="9"/><text x="${x}" y="${middle(first) + 4}">${at + 1}</text></g>`;
}

const leadsAt =
  (atUs: number) =>
  ({ bars }: Lane): boolean =>
    bars.some(({ is, fromUs, toUs }) => is === 'leads' && fromUs <= atUs && toUs > atUs);

/** A fault that took a machine down, or froze it, is seen by that. */
const isOwn = ({ is, fromUs }: Bar, _: number, bars: readonly Bar[]): boolean =>
  is !== 'affected' || !bars.some((one) => isStill(one) && Math.abs(one.fromUs - fromUs) < 1000);

const isStill = ({ is }: Bar): boolean => is === 'down' || is === 'paused';

/** Who takes part; a new leader does by itself, whomever it replaces. */
function concerned(moment: Moment): readonly string[] {
  const { machines } = moment;
  const isAlone = moment.is === 'led' || moment.is === 'quorum-led' || moment.is === 'shared-out';
  return isAlone ? machines.slice(0, 1) : machines;
}

const names: Readonly<Record<BarSort, string>> = {
  has: 'has the record',
  leads: 'leads',
  owns: 'owns the partition',
  affected: 'affected by a fault',
  down: 'down',
  paused: 'frozen',
};

function legend(lanes: readonly Lane[]): Markup[] {
  const there = new Set(lanes.flatMap(({ bars }) => bars.filter(isOwn).map(({ is }) => is)));
  return (Object.keys(names) as BarSort[])
    .filter((is) => there.has(is))
    .map((is) => html`<span><i class="${is}"></i>${names[is]}</span>`);
}

const described = (lanes: readonly Lane[]): string =>
  `Timeline of ${lanes.map(({ machine }) => machine).join(', ')}`;
