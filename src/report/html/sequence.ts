/** A story as a sequence diagram: a column for each machine or topic, and a row for each step. */
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { laneOf, lanesOf, laneText } from '../text/lanes.ts';
import { withoutSite } from '../text/service-words.ts';
import { html, type Markup } from './markup.ts';

/** A step on one machine has the same `from` and `to`. */
type Arrow = readonly [from: string, to: string, label: string];

function arrowOf(step: ServiceStep): Arrow {
  const { machine } = step;
  const topic = 'partition' in step ? `topic ${step.partition.replace(/-\d+(#\d+)?$/, '')}` : '';
  switch (step.did) {
    case 'produce':
      return [machine, topic, step.record + (step.fate === 'committed' ? '' : ` (${step.fate})`)];
    case 'receive':
    case 'resume':
      return [topic, machine, `offset ${step.offset}`];
    case 'commit':
      return [machine, topic, step.acknowledgement?.type ?? `commit ${step.offset}`];
    case 'call':
      return [machine, step.server, `${step.text} → ${step.reply ?? 'no response'}`];
    case 'mention':
      return [machine, step.server, step.record];
    case 'print':
      return [machine, machine, 'output'];
    case 'accept':
      return [machine, step.client, String(step.status)];
    case 'respond':
      return ['load', machine, `${step.request} → ${step.status ?? 'no response'}`];
    case 'sql':
      return [machine, step.database ?? machine, step.text];
    case 'sql-commit':
      return [machine, step.database, 'COMMIT'];
    default:
      return [machine, machine, withoutSite(step)];
  }
}

export function sequenceSection(steps: readonly ServiceStep[]): Markup | null {
  const lanes = lanesOf(steps);
  const arrows = steps.map((step): Arrow => {
    const lane = laneOf(step);
    return lanes.includes(lane) ? [lane, lane, laneText(step)] : arrowOf(step);
  });
  const names = [...new Set(arrows.flatMap((arrow) => arrow.slice(0, 2)))];
  if (names.length < 2) return null;
  // Each name has two grid columns, with its lifeline between them.
  const lineOf = (name: string): number => 2 * names.indexOf(name) + 2;
  const around = (name: string): string => `${lineOf(name) - 1}/span 2`;
  const heads = names.map(
    (name) => html`<b style="grid-row:1;grid-column:${around(name)}">${name}</b>
<i style="grid-row:2/span ${steps.length};grid-column:${lineOf(name)}"></i>`,
  );
  const rows = arrows.map(([from, to, label], at) => {
    const kind = from === to ? 'own' : lineOf(from) < lineOf(to) ? 'right' : 'left';
    const columns = from === to ? around(from) : `${lineOf(from)}/${lineOf(to)}`;
    return html`<span class="${kind}${steps[at]!.isCause ? ' cause' : ''}"
style="grid-row:${at + 2};grid-column:${columns}">${at + 1}. ${label}</span>`;
  });
  return html`<section aria-labelledby="sequence"><h2 id="sequence">Across the services</h2>
<div class="sequence" tabindex="0" role="group"
aria-label="Sequence diagram">${heads}${rows}</div></section>`;
}
