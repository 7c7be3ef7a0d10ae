/** The section of a page that shows the acknowledged records per partition. */
import { counted, grouped } from '../format.ts';
import { shareInWords, type TopicLoadSum } from '../partition-load.ts';
import { html, Markup } from './markup.ts';

/** The others share one line. */
const mostBars = 16;

export function loadSection(sums: readonly TopicLoadSum[]): Markup | null {
  if (sums.length === 0) return null;
  return html`<section aria-labelledby="load"><h2 id="load">Load per partition</h2>
${sums.map(topicLoad)}</section>`;
}

function topicLoad({ scenario, topic, skewed, total, partitions }: TopicLoadSum): Markup {
  const most = partitions[0]!.records;
  const bars = partitions.slice(0, mostBars).map(
    ({ index, records }) => html`<li><span>${topic}-${index}</span>
<span class="bar"><i style="width:${Math.round((100 * records) / most)}%"></i></span>
<span>${grouped(records)} (${shareInWords(records, total)})</span></li>`,
  );
  const others = partitions.slice(mostBars);
  const rest = others.reduce((sum, { records }) => sum + records, 0);
  const note = html`<p class="note">${counted(others.length, 'more partition')}: ${grouped(rest)}
(${shareInWords(rest, total)})</p>`;
  return html`<details${skewed ? new Markup(' open') : null}><summary>${topic} in ${scenario}:
${grouped(total)} acknowledged records in ${counted(partitions.length, 'partition')}</summary>
<ul class="load">${bars}</ul>${others.length === 0 ? null : note}</details>`;
}
