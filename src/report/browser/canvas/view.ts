/** What part of the trial is shown, and where things stand on the canvas. */
import { mostNodesInFull } from '../../format.ts';
import type { Lane, Timeline } from '../timeline.ts';

export interface View {
  readonly fromUs: number;
  readonly toUs: number;
}

export interface Place {
  readonly lane: Lane;
  readonly y: number;
  readonly height: number;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  /** Where time begins: names of lanes stand before it. */
  readonly left: number;
  readonly phasesY: number;
  readonly faultsY: number;
  readonly faultRows: number;
  readonly places: readonly Place[];
  readonly placeOf: ReadonlyMap<string, Place>;
}

export const axisHeight = 20;
export const phaseHeight = 18;
export const faultHeight = 18;
const nodeHeight = 38;
/** Of the nodes of a large cluster that are not shown in full. */
export const thinHeight = 4;
const mostFeatured = 6;
const serviceHeight = 50;
const clientHeight = 22;
const mostFaultRows = 5;

/** Where time begins, of charts that share it. */
export const leftOf = (width: number, nameLength: number): number =>
  Math.max(width < 600 ? 34 : 52, Math.min(12 + 6.5 * nameLength, width / 4));

/** The nodes that keep a full lane: the `wanted` ones, then targets of faults and controllers. */
function featuredOf({ faults, lanes, order }: Timeline, wanted: readonly string[]): Set<string> {
  const nodes = order.filter((name) => lanes.get(name)!.isNode);
  if (nodes.length <= mostNodesInFull) return new Set(nodes);
  const affected = faults.flatMap(({ what }) => what.machines?.[0] ?? []);
  const controllers = nodes.filter((name) => lanes.get(name)!.controls.all.length > 0);
  const ranked = new Set([...wanted, ...affected, ...controllers]);
  return new Set([...ranked].filter((name) => nodes.includes(name)).slice(0, mostFeatured));
}

export function layoutOf(timeline: Timeline, width: number, wanted: readonly string[]): Layout {
  const featured = featuredOf(timeline, wanted);
  const rows = timeline.faults.reduce((most, { row }) => Math.max(most, row + 1), 0);
  const faultRows = Math.min(rows, mostFaultRows);
  const faultsY = axisHeight + phaseHeight;
  let y = faultsY + faultRows * faultHeight + 6;
  const places = timeline.order.map((name): Place => {
    const lane = timeline.lanes.get(name)!;
    const hasRoles = lane.isNode || lane.roles.all.length > 0;
    const full = lane.isService ? serviceHeight : hasRoles ? nodeHeight : clientHeight;
    const height = lane.isNode && !featured.has(name) ? thinHeight : full;
    const place = { lane, y, height };
    y += height;
    return place;
  });
  return {
    width,
    height: y + 4,
    left: leftOf(width, timeline.nameLength),
    phasesY: axisHeight,
    faultsY,
    faultRows,
    places,
    placeOf: new Map(places.map((place) => [place.lane.name, place])),
  };
}

export const xOf = ({ fromUs, toUs }: View, { left, width }: Layout, atUs: number): number =>
  left + ((atUs - fromUs) / (toUs - fromUs)) * (width - left);

export const timeAt = ({ fromUs, toUs }: View, { left, width }: Layout, x: number): number =>
  fromUs + ((x - left) / (width - left)) * (toUs - fromUs);

/** The shortest stretch that can be shown: microseconds are told apart. */
const shortestUs = 200;

/** Closer by a factor below 1, around a moment that stays where it is; never beyond the trial. */
export function zoomed(view: View, factor: number, aroundUs: number, endUs: number): View {
  const length = Math.min(Math.max((view.toUs - view.fromUs) * factor, shortestUs), endUs);
  const share = (aroundUs - view.fromUs) / (view.toUs - view.fromUs);
  return moved(
    { fromUs: aroundUs - share * length, toUs: aroundUs + (1 - share) * length },
    0,
    endUs,
  );
}

export function moved({ fromUs, toUs }: View, byUs: number, endUs: number): View {
  const length = toUs - fromUs;
  const from = Math.max(0, Math.min(fromUs + byUs, endUs - length));
  return { fromUs: from, toUs: from + length };
}

/** The same view where the moment is in it, else one around the moment. */
export function showing(view: View, atUs: number, endUs: number): View {
  const margin = (view.toUs - view.fromUs) * 0.05;
  if (atUs >= view.fromUs + margin && atUs <= view.toUs - margin) return view;
  return moved(view, atUs - (view.fromUs + view.toUs) / 2, endUs);
}
