/** The result of `ordeal explore` as a page: the table, and the source with each point's outcomes. */
import { columns } from '../../services/explore/experiments.ts';
import { type Outcome, outcomes, type Row } from '../../services/explore/table.ts';
import {
  columnsOf,
  type ExplorationReport,
  inSourceOrder,
  legend,
  placeOf,
  summaryOf,
  symbols,
} from '../exploration.ts';
import { documentOf, type PageAssets } from './document.ts';
import { html, type Markup } from './markup.ts';

const linesAround = 6;

const style = `
.points { overflow-x: auto }
.points td[title] { text-align: center }
.held { color: var(--good) !important }
.broke { color: var(--bad) !important; font-weight: 600 }
.inconclusive { color: var(--warn) !important }
.not { color: var(--muted) !important }
.source > small { width: auto; padding-left: 9ch; white-space: normal; font-family: system-ui }`;

const classOf = (outcome: Outcome): string => outcome.split(' ')[0]!;

/** `linesOf` returns no lines for a file that cannot be read. */
export function explorationPage(
  report: ExplorationReport,
  linesOf: (path: string) => readonly string[],
  assets: PageAssets,
): string {
  const rows = inSourceOrder(report.rows);
  const title = `Exploration of ${report.scenario}`;
  const paths = [...new Set(rows.flatMap(({ source }) => source?.path ?? []))];
  const failures = report.failures.map(
    ({ property, faults, reproduce }) =>
      html`<p><span class="broke">${property}</span> after ${faults}<br><code>${reproduce}</code></p>`,
  );
  const body = html`<main>
<h1>${title}</h1>
<p>Seed ${report.seed}: ${summaryOf(report)}.</p>
${report.problems.map((one) => html`<p class="inconclusive">${one}</p>`)}
${failures}
<section class="points"><table>
<tr><th>line</th><th>effect</th>${columnsOf(report).map((one) => html`<th>${one}</th>`)}</tr>
${rows.map((row) => tableRow(row, report))}
</table><pre>${legend}</pre></section>
${paths.map((path) => annotated(path, linesOf(path), rows))}
</main>`;
  return documentOf(title, body, { script: '', style: assets.style + style });
}

function tableRow(row: Row, report: ExplorationReport): Markup {
  const cells = columnsOf(report).map((column) => {
    const outcome = row.cells[column];
    if (outcome === undefined) return html`<td></td>`;
    return html`<td class="${classOf(outcome)}" title="${outcome}">${symbols[outcome]}</td>`;
  });
  const place = placeOf(row);
  const link = row.source === null ? place : html`<a href="#${place}">${place}</a>`;
  return html`<tr><td>${link}</td><td>${row.point.operation}</td>${cells}</tr>`;
}

function annotated(path: string, lines: readonly string[], all: readonly Row[]): Markup {
  // A file that has changed since would be annotated at the wrong lines.
  const rows = all.filter(
    ({ source, point }) =>
      source?.path === path &&
      point.code !== '' &&
      lines[source.line - 1]?.trim().slice(0, 200) === point.code,
  );
  const isShown = (line: number): boolean =>
    rows.some(({ source }) => Math.abs(source!.line - line) <= linesAround);
  const shown = lines.map((text, index) => {
    const line = index + 1;
    if (!isShown(line)) return isShown(index) && index > 0 ? html`<span><i>…</i></span>` : null;
    const here = rows.filter(({ source }) => source!.line === line);
    const content = html`<i id="${path}:${line}">${line}</i>${text.slice(0, 300)}`;
    const broke = here.some(({ cells }) =>
      Object.values(cells).some((one) => classOf(one) === 'broke'),
    );
    return [broke ? html`<mark>${content}</mark>` : html`<span>${content}</span>`, here.map(notes)];
  });
  return html`<section><h2>${path}</h2><pre class="source">${shown}</pre></section>`;
}

function notes({ point, cells }: Row): Markup[] {
  return outcomes.toReversed().flatMap((outcome) => {
    const faults = columns.filter((column) => cells[column] === outcome).join(', ');
    if (faults === '') return [];
    return html`<small class="${classOf(outcome)}">${symbols[outcome]} ${point.operation} ${outcome}: ${faults}</small>`;
  });
}
