/** Messages as arrows between lanes, operations of clients as bars: once they can be told apart. */
import { prefixLength } from '../../../base/collections.ts';
import type { Message } from '../messages.ts';
import type { Scene } from './scene.ts';
import { type Place, thinHeight, xOf } from './view.ts';

const mostArrows = 700;
/** Among more than these, words would lie over each other. */
const mostNamed = 80;
const mostBars = 10_000;
/** Requests that were asked longer ago are not looked for. */
const longestUs = 40_000_000;

/** A service's lane has three rows of marks: deliveries, commits and, at the bottom, writes. */
const rows = {
  delivery: { color: 'accent', above: 12 },
  commit: { color: 'control', above: 6 },
} as const;

export function drawOperations(scene: Scene): void {
  const { context, layout, view, colors } = scene;
  for (const { lane, y, height } of layout.places) {
    const { operations } = lane;
    const first = prefixLength(operations, ({ atUs }) => atUs < view.fromUs - longestUs);
    const end = prefixLength(operations, ({ atUs }) => atUs < view.toUs);
    if (end - first > mostBars) continue;
    for (const { atUs, untilUs, outcome, kind } of operations.slice(first, end)) {
      if (untilUs < view.fromUs) continue;
      const x = xOf(view, layout, atUs);
      const width = Math.max(2, xOf(view, layout, untilUs) - x);
      const good = kind === undefined ? colors.good : colors[rows[kind].color];
      context.fillStyle = outcome === 'ok' ? good : outcome === 'fail' ? colors.bad : colors.warn;
      const above = kind === undefined || !lane.isService ? 0 : rows[kind].above;
      context.globalAlpha = 0.55;
      context.fillRect(x, y + height - 8 - above, width, 5);
    }
  }
  context.globalAlpha = 1;
}

/** Whether messages are drawn, or too many to tell apart. */
export function drawMessages(scene: Scene): boolean {
  const { timeline, view, layout } = scene;
  const { all } = timeline.messages;
  const first = prefixLength(all, ({ askedUs }) => askedUs < view.fromUs - longestUs);
  const end = prefixLength(all, ({ askedUs }) => askedUs < view.toUs);
  // An arrow across the thin lanes of a large cluster hides many of them.
  const most = layout.places.some(({ height }) => height === thinHeight) ? mostNamed : mostArrows;
  const seen: Message[] = [];
  for (let at = first; at < end; at++) {
    const message = all[at]!;
    if (lastTime(message) < view.fromUs) continue;
    if (seen.push(message) > most) return false;
  }
  for (const message of seen) {
    const from = layout.placeOf.get(message.from);
    const to = layout.placeOf.get(message.to);
    if (from === undefined || to === undefined) continue;
    drawMessage(scene, seen.length > mostNamed ? { ...message, api: '' } : message, from, to);
  }
  return true;
}

const lastTime = ({ askedUs, heardUs, failedUs, answeredUs }: Message): number =>
  Math.max(askedUs, heardUs, failedUs, answeredUs);

function drawMessage(scene: Scene, message: Message, from: Place, to: Place): void {
  const { colors } = scene;
  const { askedUs, receivedUs, answeredUs, heardUs, failedUs, trouble, api } = message;
  const isHeard = heardUs >= 0;
  if (receivedUs >= 0) arrow(scene, [askedUs, from], [receivedUs, to], colors.tick, api);
  else if (failedUs >= 0)
    lost(scene, [askedUs, from], [failedUs, to], api === '' ? '' : `${api}: ${trouble}`);
  if (answeredUs < 0) return;
  const back = trouble === '' ? colors.muted : colors.warn;
  if (isHeard) arrow(scene, [answeredUs, to], [heardUs, from], back, trouble);
  else if (failedUs >= 0)
    lost(scene, [answeredUs, to], [failedUs, from], api === '' ? '' : `response lost: ${trouble}`);
}

type End = readonly [atUs: number, place: Place];

const middle = ({ y, height }: Place): number => y + height / 2;

function arrow(scene: Scene, a: End, b: End, color: string, text: string): void {
  const { context, view, layout } = scene;
  const [x1, y1] = [xOf(view, layout, a[0]), middle(a[1])];
  const [x2, y2] = [xOf(view, layout, b[0]), middle(b[1])];
  context.strokeStyle = color;
  context.fillStyle = color;
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x2, y2);
  context.stroke();
  const angle = Math.atan2(y2 - y1, x2 - x1);
  context.beginPath();
  context.moveTo(x2, y2);
  for (const side of [-0.4, 0.4])
    context.lineTo(x2 - 7 * Math.cos(angle + side), y2 - 7 * Math.sin(angle + side));
  context.fill();
  if (text !== '' && Math.abs(x2 - x1) > 60)
    context.fillText(text, (x1 + x2) / 2 + 4, (y1 + y2) / 2);
}

/** It goes half the way, and ends in a cross. */
function lost(scene: Scene, a: End, b: End, text: string): void {
  const { context, view, layout, colors } = scene;
  const [x1, y1] = [xOf(view, layout, a[0]), middle(a[1])];
  const x = x1 + Math.min(24, (xOf(view, layout, b[0]) - x1) / 2);
  const y = (y1 + middle(b[1])) / 2;
  context.strokeStyle = colors.bad;
  context.fillStyle = colors.bad;
  context.setLineDash([4, 3]);
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x, y);
  context.stroke();
  context.setLineDash([]);
  context.beginPath();
  for (const side of [-1, 1]) {
    context.moveTo(x - 4, y - 4 * side);
    context.lineTo(x + 4, y + 4 * side);
  }
  context.stroke();
  context.fillText(text, x + 8, y);
}
