/** What mouse and finger do on the canvas: the wheel zooms, dragging moves, a click selects. */
import type { Timeline } from '../timeline.ts';
import { type Layout, moved, timeAt, type View, zoomed } from './view.ts';

/** What the pointer acts on, as it is at that moment. */
export interface Hand {
  readonly timeline: Timeline;
  readonly view: View;
  readonly layout: Layout;
  onView(view: View): void;
  /** A moment was pointed at, in the lane of a machine or in none. */
  onPoint(atUs: number, machine: string | null): void;
}

const usPerPixel = ({ view, layout }: Hand): number =>
  (view.toUs - view.fromUs) / (layout.width - layout.left);

export function pointWith(canvas: HTMLCanvasElement, hand: () => Hand): void {
  let from: { x: number; view: View; hasMoved: boolean } | null = null;
  canvas.addEventListener('wheel', (event) => turn(canvas, event, hand()), { passive: false });
  canvas.addEventListener('pointerdown', (event) => {
    from = { x: event.offsetX, view: hand().view, hasMoved: false };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', (event) => {
    if (from === null) return;
    const now = hand();
    const by = from.x - event.offsetX;
    if (Math.abs(by) > 3) from.hasMoved = true;
    if (from.hasMoved) now.onView(moved(from.view, by * usPerPixel(now), now.timeline.endUs));
  });
  canvas.addEventListener('pointerup', ({ offsetX: x, offsetY: y }) => {
    const { layout, view, onPoint } = hand();
    if (from !== null && !from.hasMoved) {
      const lane = layout.places.find((place) => y >= place.y && y < place.y + place.height);
      onPoint(timeAt(view, layout, Math.max(x, layout.left)), lane?.lane.name ?? null);
    }
    from = null;
  });
}

/** The page scrolls on where nobody works with the timeline. */
function turn(canvas: HTMLCanvasElement, event: WheelEvent, hand: Hand): void {
  const isMeant = event.ctrlKey || event.metaKey || document.activeElement?.contains(canvas);
  if (!isMeant || document.activeElement === document.body) if (!event.ctrlKey) return;
  event.preventDefault();
  const { view, layout, timeline, onView } = hand;
  if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
    onView(moved(view, event.deltaX * usPerPixel(hand), timeline.endUs));
    return;
  }
  const around = timeAt(view, layout, event.offsetX);
  onView(zoomed(view, 1.0025 ** event.deltaY, around, timeline.endUs));
}
