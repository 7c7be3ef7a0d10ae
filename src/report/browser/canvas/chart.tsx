/** The canvas of the timeline: drawn anew when something changed, once a frame at most. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { PageRecord } from '../record.ts';
import { colorsNow } from './colors.ts';
import { draw } from './draw.ts';
import { type Hand, pointWith } from './pointer.ts';
import { type Layout, layoutOf } from './view.ts';

interface ChartProps extends Omit<Hand, 'layout'> {
  readonly matches: readonly number[];
  readonly selected: PageRecord | null;
  readonly cursorUs: number;
  /** The nodes that matter most, if there are too many to show all in full. */
  readonly featured: readonly string[];
  /** Rises when the timeline has grown, or the theme has changed. */
  readonly version: number;
}

export function Chart(props: ChartProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [width, setWidth] = useState(0);
  const layout = layoutOf(props.timeline, width, props.featured);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry!.contentRect.width));
    observer.observe(canvas.current!.parentElement!);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    const frame = requestAnimationFrame(() => paint(canvas.current, layout, props));
    return () => cancelAnimationFrame(frame);
  });
  const hand = useRef<Hand>({ ...props, layout });
  hand.current = { ...props, layout };
  useEffect(() => pointWith(canvas.current!, () => hand.current), []);
  return (
    <canvas
      ref={canvas}
      style={{ height: `${layout.height}px` }}
      role="img"
      aria-label="One lane per machine, with its events. The list below has them as text."
    />
  );
}

function paint(canvas: HTMLCanvasElement | null, layout: Layout, props: ChartProps): void {
  if (canvas === null || layout.width === 0) return;
  const ratio = devicePixelRatio;
  const [width, height] = [Math.round(layout.width * ratio), Math.round(layout.height * ratio)];
  if (canvas.width !== width) canvas.width = width;
  if (canvas.height !== height) canvas.height = height;
  const context = canvas.getContext('2d', { alpha: false })!;
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  draw({ context, layout, colors: colorsNow(), ...props });
}
