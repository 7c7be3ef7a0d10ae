/** What is drawn, handed to each part of the drawing. */
import type { PageRecord } from '../record.ts';
import type { Span } from '../spans.ts';
import type { Timeline } from '../timeline.ts';
import type { Colors } from './colors.ts';
import { type Layout, type View, xOf } from './view.ts';

export interface Scene {
  readonly context: CanvasRenderingContext2D;
  readonly timeline: Timeline;
  /** Places of the records that are wanted, in their order. */
  readonly matches: readonly number[];
  readonly selected: PageRecord | null;
  /** The moment at which the cluster's state is told. */
  readonly cursorUs: number;
  readonly view: View;
  readonly layout: Layout;
  readonly colors: Colors;
}

/** Calls for each span in view, with where it begins and ends on the canvas. */
export function eachInView<What>(
  { view, layout, timeline }: Scene,
  spans: readonly Span<What>[],
  act: (span: Span<What>, x: number, width: number) => void,
): void {
  for (const span of spans) {
    const untilUs = Math.min(span.untilUs, timeline.endUs);
    if (untilUs < view.fromUs || span.fromUs > view.toUs) continue;
    const from = Math.max(layout.left, xOf(view, layout, span.fromUs));
    const until = Math.min(layout.width, xOf(view, layout, untilUs));
    act(span, from, Math.max(until - from, 1));
  }
}

/** Text that is left out where it does not fit. */
export function label(
  { context }: Scene,
  text: string,
  { x, y, width }: { readonly x: number; readonly y: number; readonly width: number },
): void {
  if (width < 20) return;
  if (context.measureText(text).width < width - 6) context.fillText(text, x + 4, y);
  else if (width > 50) {
    const fits = Math.floor((width - 14) / 6);
    context.fillText(`${text.slice(0, fits)}…`, x + 4, y);
  }
}
