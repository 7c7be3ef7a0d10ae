/** The section of a page that shows what was exercised, allowed and excused. */
import { exampleOf, exercisedHeader, exercisedRows, reasonOf } from '../anomalies.ts';
import type { AnomalySum, Checked } from '../checked.ts';
import { counted, grouped } from '../format.ts';
import { html, type Markup } from './markup.ts';

export const head = (...titles: readonly string[]): Markup =>
  html`<thead><tr>${titles.map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>`;

/** Null for results of earlier releases, which have no counts. */
export function checkedSection(checked: Checked): Markup | null {
  const rows = exercisedRows(checked);
  if (rows.length + checked.anomalies.length === 0) return null;
  const guaranteed = Object.values(checked.exercised).filter((one) => one.guaranteed > 0).length;
  const lines = rows.map(
    ([name, ...counts]) =>
      html`<tr><th scope="row">${name!}</th>${counts.map((count) => html`<td>${count}</td>`)}</tr>`,
  );
  const ofKind = (kind: AnomalySum['kind']) => checked.anomalies.filter((one) => one.kind === kind);
  return html`<section aria-labelledby="checked"><h2 id="checked">What was checked</h2>
${anomalies('Allowed by the configuration', ofKind('allowed'))}
${anomalies('Excused', ofKind('excused'))}
<details><summary>Properties: ${rows.length} exercised, ${guaranteed} while guaranteed</summary>
<div class="scrolls"><table>${head('Property', ...exercisedHeader.slice(1).map(capitalized))}
<tbody>${lines}</tbody></table></div></details></section>`;
}

const capitalized = (text: string): string => `${text[0]!.toUpperCase()}${text.slice(1)}`;

function anomalies(title: string, all: readonly AnomalySum[]): Markup | null {
  if (all.length === 0) return null;
  const lines = all.map(
    (one) => html`<tr><th scope="row">${one.property}</th><td>${grouped(one.count)}</td>
<td>${grouped(one.trials)}</td>
<td>${one.kind === 'excused' ? html`<code>${one.rule}</code> ` : null}${reasonOf(one)}
<br><small>${exampleOf(one)}</small></td></tr>`,
  );
  const cases = counted(
    all.reduce((sum, { count }) => sum + count, 0),
    'case',
  );
  return html`<details><summary>${title}: ${cases}</summary><div class="scrolls"><table>
${head('Property', 'Cases', 'Trials', 'Reason and first case')}<tbody>${lines}</tbody></table></div></details>`;
}
