/** An audit as one HTML page without scripts. */
import { counted } from '../../report/format.ts';
import { documentOf } from '../../report/html/document.ts';
import { html, type Markup } from '../../report/html/markup.ts';
import type { AuditResult, Breach, Cell } from './result.ts';
import {
  breachesOf,
  cellAt,
  cellText,
  cellTitle,
  legend,
  notesOf,
  remedyText,
  summaryText,
} from './words.ts';

const style = `
:root { color-scheme: light dark; font: 16px / 1.5 system-ui, sans-serif; }
body { margin: 0 auto; max-width: 1100px; padding: 8px 24px 32px; overflow-wrap: anywhere; }
h2 { font-size: 1.1rem; margin: 28px 0 6px; }
p, ul { margin: 4px 0; }
.matrix { overflow-x: auto; margin: 16px 0 8px; }
table { border-collapse: collapse; width: 100%; overflow-wrap: normal; }
th, td { border: 1px solid light-dark(#d5d9df, #353c48); padding: 6px 10px; text-align: center; }
th[scope='row'] { text-align: left; }
td { white-space: nowrap; }
td a { color: inherit; font-weight: 600; }
.held { color: light-dark(#19783d, #57c07c); }
.breaks { color: light-dark(#a81c1c, #ff9b94); background: light-dark(#fbe4e2, #4a2326); }
.untested { color: light-dark(#a05a00, #e3a341); }
.not-applicable, .note { color: light-dark(#5b6472, #9aa4b2); }
pre { background: light-dark(#f5f6f8, #1c2027); padding: 8px; }
pre { white-space: pre-wrap; user-select: all; }
`;

const title = 'What can this configuration lose?';

export function auditPage(result: AuditResult): string {
  const rows = result.guarantees.map(
    ({ id, title }) => html`<tr><th scope="row">${title}</th>
${result.faults.map((fault) => cellMarkup(cellAt(result, id, fault.id)))}</tr>`,
  );
  const notes = notesOf(result).map(
    ({ title, lines }) =>
      html`<h2>${title}</h2><ul>${lines.map((line) => html`<li>${line}</li>`)}</ul>`,
  );
  const body = html`<main>
<h1>${title}</h1>
<p>${summaryText(result)}</p>
<div class="matrix"><table>
<thead><tr><td></td>${result.faults.map((one) => html`<th scope="col">${one.title}</th>`)}</tr></thead>
<tbody>${rows}</tbody>
</table></div>
<p class="note">${legend}</p>
${breachesOf(result).map((cell) => breachMarkup(result, cell))}
${notes}
</main>`;
  return documentOf(title, body, { style, script: '' });
}

const anchorOf = ({ guarantee, fault }: Cell): string => `${guarantee}-${fault}`;

function cellMarkup(cell: Cell): Markup {
  const text = cellText(cell);
  const content = cell.status === 'breaks' ? html`<a href="#${anchorOf(cell)}">${text}</a>` : text;
  return html`<td class="${cell.status}">${content}</td>`;
}

const breachMarkup = (result: AuditResult, cell: Cell & Breach): Markup =>
  html`<section id="${anchorOf(cell)}">
<h2>${cellTitle(result, cell)}</h2>
<p>Breaks in ${counted(cell.trials, 'trial')}, for example when ${cell.situation}: ${cell.message}.</p>
<p><strong>${remedyText(cell)}</strong></p>
<pre>${cell.replay}</pre>
</section>`;
