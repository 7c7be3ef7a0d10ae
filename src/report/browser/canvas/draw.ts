/**
 * Draws the part of a timeline that is in view, and nothing else. Far away, records are a shade per
 * pixel; close by, each message is an arrow.
 */
import { shortened } from '../../format.ts';
import { matchFrom } from '../selection.ts';
import { drawMessages, drawOperations } from './exchanges.ts';
import { eachInView, label, type Scene } from './scene.ts';
import { axisHeight, faultHeight, phaseHeight, thinHeight, xOf } from './view.ts';

export function draw(scene: Scene): void {
  const { context, layout, colors } = scene;
  context.fillStyle = colors.surface;
  context.fillRect(0, 0, layout.width, layout.height);
  context.font = '11px system-ui, sans-serif';
  context.textBaseline = 'middle';
  context.lineWidth = 1;
  drawNames(scene);
  context.save();
  context.beginPath();
  context.rect(layout.left, 0, layout.width - layout.left, layout.height);
  context.clip();
  drawPhases(scene);
  drawLanes(scene);
  drawDensity(scene);
  drawOperations(scene);
  drawMessages(scene);
  drawFaults(scene);
  drawAxis(scene);
  drawCursor(scene);
  context.restore();
}

function drawNames({ context, layout, colors }: Scene): void {
  // Of a run of thin lanes, every fifth is named.
  let thin = 0;
  for (const { lane, y, height } of layout.places) {
    thin = height === thinHeight ? thin + 1 : 0;
    if (thin > 0 && thin % 5 !== 2) continue;
    context.fillStyle = thin > 0 ? colors.muted : colors.text;
    context.fillText(lane.name, 6, y + height / 2, layout.left - 8);
  }
}

const phaseTitles: Readonly<Record<string, string>> = {
  calm: 'steady state',
  'final-reading': 'final reads',
};

function drawPhases(scene: Scene): void {
  const { context, layout, colors, timeline } = scene;
  eachInView(scene, timeline.phases.all, ({ what }, x, width) => {
    context.fillStyle = colors.phase;
    context.fillRect(x, layout.phasesY, width - 1, phaseHeight - 3);
    context.fillStyle = colors.muted;
    label(scene, phaseTitles[what] ?? what.replace('-', ' '), {
      x,
      width,
      y: layout.phasesY + phaseHeight / 2 - 1,
    });
  });
}

function drawFaults(scene: Scene): void {
  const { context, layout, colors, timeline } = scene;
  const shown = timeline.faults.filter(({ row }) => row < layout.faultRows);
  eachInView(scene, shown, (span, x, width) => {
    const { kind, action, machines } = span.what;
    const y = layout.faultsY + (span as (typeof shown)[number]).row * faultHeight;
    context.fillStyle = colors.fault;
    context.fillRect(x, y, Math.max(width, 3), faultHeight - 3);
    context.fillStyle = colors.surface;
    label(scene, `${action ?? kind} ${shortened(machines ?? []).join(', ')}`, {
      x,
      width,
      y: y + faultHeight / 2 - 1,
    });
  });
}

function drawLanes(scene: Scene): void {
  const { context, layout, colors } = scene;
  for (const { lane, y, height } of layout.places) {
    if (height === thinHeight) {
      eachInView(scene, lane.state.all, ({ what }, x, width) => {
        context.fillStyle = what === 'down' ? colors.bad : colors[what];
        context.fillRect(x, y, width, height - 1);
      });
      continue;
    }
    eachInView(scene, lane.state.all, ({ what }, x, width) => {
      context.fillStyle = colors[what];
      context.fillRect(x, y + 1, width, height - 2);
      if (what === 'up' || !(lane.isNode || lane.isService)) return;
      context.fillStyle = colors.text;
      label(scene, what, { x, width, y: y + height / 2 });
    });
    eachInView(scene, lane.roles.all, ({ what }, x, width) => {
      context.fillStyle = colors.lead;
      context.fillRect(x, y + 2, width, 11);
      context.fillStyle = colors.surface;
      label(scene, what, { x, width, y: y + 8 });
    });
    eachInView(scene, lane.controls.all, (_, x, width) => {
      context.fillStyle = colors.control;
      context.fillRect(x, y + height - 5, width, 3);
    });
  }
}

/** A shade for each lane and pixel by how many of the wanted records fall there. */
function drawDensity(scene: Scene): void {
  const { context, layout, view, timeline, matches, colors } = scene;
  const { records, laneOf, names } = timeline;
  const columns = Math.ceil(layout.width - layout.left);
  const counts = new Uint16Array(columns * names.length);
  const scale = columns / (view.toUs - view.fromUs);
  const end = matchFrom(matches, timeline.placeAt(view.toUs));
  for (let at = matchFrom(matches, timeline.placeAt(view.fromUs)); at < end; at++) {
    const place = matches[at]!;
    const lane = laneOf[place]!;
    if (lane < 0) continue;
    const column = Math.floor((records[place]!.atUs - view.fromUs) * scale);
    counts[lane * columns + Math.min(column, columns - 1)]!++;
  }
  context.fillStyle = colors.tick;
  for (const [least, alpha] of [
    [1, 0.35],
    [4, 0.3],
    [16, 0.35],
  ] as const) {
    context.globalAlpha = alpha;
    context.beginPath();
    for (const [lane, name] of names.entries()) {
      const { y, height } = layout.placeOf.get(name)!;
      const [top, tall] = densityRow(y, height);
      for (let column = 0; column < columns; column++)
        if (counts[lane * columns + column]! >= least)
          context.rect(layout.left + column, top, 1, tall);
    }
    context.fill();
  }
  context.globalAlpha = 1;
}

function densityRow(y: number, height: number): readonly [top: number, tall: number] {
  if (height === thinHeight) return [y + 1, 1];
  return height > 40 ? [y + 15, 12] : height > 30 ? [y + 15, height - 21] : [y + 4, height - 12];
}

function drawAxis(scene: Scene): void {
  const { context, layout, view, colors } = scene;
  const stepUs = stepFor((view.toUs - view.fromUs) / ((layout.width - layout.left) / 90));
  const digits = Math.max(0, 6 - Math.floor(Math.log10(stepUs) + 1e-9));
  context.fillStyle = colors.surface;
  context.fillRect(layout.left, 0, layout.width, axisHeight - 1);
  for (let at = Math.ceil(view.fromUs / stepUs) * stepUs; at <= view.toUs; at += stepUs) {
    const x = xOf(view, layout, at);
    context.fillStyle = colors.line;
    context.fillRect(x, axisHeight - 5, 1, layout.height);
    context.fillStyle = colors.muted;
    context.fillText(`${(at / 1_000_000).toFixed(digits)} s`, x + 3, 9);
  }
}

/** 1, 2 or 5 times a power of ten: the first that is not below. */
function stepFor(leastUs: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(leastUs, 1)));
  return [1, 2, 5, 10].map((times) => times * power).find((step) => step >= leastUs)!;
}

function drawCursor({ context, view, layout, colors, cursorUs, selected }: Scene): void {
  const x = xOf(view, layout, cursorUs);
  context.fillStyle = colors.accent;
  context.fillRect(x - 1, 0, 2, layout.height);
  const place = selected === null ? undefined : layout.placeOf.get(selected.machine);
  if (place === undefined) return;
  context.beginPath();
  context.arc(x, place.y + place.height / 2, 5, 0, 2 * Math.PI);
  context.fill();
}
