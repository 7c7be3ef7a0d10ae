/** The guide's section for a cause. A page includes it, as it may be read on another machine. */
import type { ViolationReport } from '../../trial/run/result.ts';
import { fixFor, linkTo, sectionOf } from '../fix-guide.ts';
import { type Content, html, type Markup } from './markup.ts';

export function fixSection(violation: ViolationReport): Markup | null {
  const heading = fixFor(violation);
  if (heading === undefined) return null;
  const blocks = sectionOf(heading)
    .split(/^```\w*\n/m)
    .map((text, at) => (at % 2 ? html`<pre>${text}</pre>` : text.trim().split('\n\n').map(block)));
  return html`<details class="fix"><summary>How to fix it: ${heading}</summary>${blocks}
<p class="note">From <code>${linkTo(heading)}</code></p></details>`;
}

function block(text: string): Markup {
  if (!text.startsWith('|')) return html`<p>${inline(text)}</p>`;
  const rows = text.split('\n').filter((row) => !row.startsWith('|-'));
  const cells = (row: string) =>
    row
      .slice(1, -1)
      .split('|')
      .map((one) => html`<td>${inline(one)}</td>`);
  return html`<table>${rows.map((row) => html`<tr>${cells(row)}</tr>`)}</table>`;
}

const inline = (text: string): Content =>
  text
    .replace(/\*\*|\[([^\]]+)\]\([^)]+\)/g, '$1')
    .split('`')
    .map((part, at) => (at % 2 ? html`<code>${part}</code>` : part));
