/** The source lines around the line at fault, for the page of a service's failure. */
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { isMarked } from '../../services/story/steps.ts';
import { markInWords } from '../text/service-words.ts';
import { html, type Markup } from './markup.ts';

export function sourceSection(steps: readonly ServiceStep[]): Markup | null {
  const marked = steps.find(isMarked);
  const { site, excerpt } = marked ?? {};
  if (site === undefined) return null;
  const { firstLine, lines } = excerpt ?? { firstLine: site.line, lines: [site.text] };
  const indents = lines.filter((text) => text.trim() !== '').map((text) => text.search(/\S/));
  const rows = lines.map((text, index) => {
    const number = firstLine + index;
    const row = html`<i>${number}</i>${text.slice(Math.min(...indents))}`;
    return number === site.line ? html`<mark>${row}</mark>` : html`<span>${row}</span>`;
  });
  return html`<section aria-labelledby="source">
  <h2 id="source">Your code</h2>
  <p><code>${markInWords(marked!)}</code></p>
  <pre class="source">${rows}</pre>
</section>`;
}
