/**
 * The page of a sweep: a line for each distinct bug, what came of each scenario, and which faults
 * and marks its trials reached. It is made of results alone.
 */

import type { CoverageSum } from '../../harness/search/coverage/tally.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { lossNote } from '../anomalies.ts';
import { checkedOf } from '../checked.ts';
import { isOnlyInLcov, withLabels } from '../coverage.ts';
import { atCommit, counted, duration, grouped } from '../format.ts';
import { outcomeOf, problemsOf, type SweepOutcome } from '../outcome.ts';
import { loadSums } from '../partition-load.ts';
import {
  type DistinctFailure,
  documentReporter,
  groupByScenario,
  type Reporter,
  type Reproduce,
  type SweepEnd,
  type SweepStart,
} from '../reporter.ts';
import { smallestInWords } from '../terminal.ts';
import { headlineOf, violationInWords } from '../text/words.ts';
import { checkedSection, head } from './checked.ts';
import { documentOf, type PageAssets } from './document.ts';
import { html, Markup } from './markup.ts';
import { loadSection } from './partition-load.ts';

/** Where the page of a trial lies, seen from the page of the sweep. */
export type PageOf = (record: RunRecord) => string;

export function htmlReporter(reproduce: Reproduce, pageOf: PageOf, assets: PageAssets): Reporter {
  return documentReporter((start, end) => sweepPage(start, end, { reproduce, pageOf, assets }));
}

interface Links {
  readonly reproduce: Reproduce;
  readonly pageOf: PageOf;
  readonly assets: PageAssets;
}

function sweepPage({ version, commit, runtime }: SweepStart, end: SweepEnd, links: Links): string {
  const { records, coverage, wallMs } = end;
  const outcome = outcomeOf(end);
  const title = titleOf(end);
  const virtualMs = records.reduce((sum, one) => sum + one.virtualMs, 0);
  const speed = grouped(virtualMs / Math.max(1, wallMs));
  const body = html`
<header class="top"><p><strong>Ordeal</strong> <span>${counted(records.length, 'trial')}</span></p>
<button type="button" id="theme" hidden>Dark</button></header>
<main>
<section class="verdict"><p class="badge ${outcome === 'pass' ? 'pass' : 'fail'}">${badges[outcome]}</p>
<h1>${title}</h1>
<p>${duration(virtualMs)} of virtual time in ${duration(wallMs)}:
${speed} times as fast as real time.</p></section>
${problems(end)}
${bugs(end, links)}
${scenarios(records)}
${loadSection(loadSums(records).filter(({ skewed }) => skewed))}
${checkedSection(checkedOf(end))}
${faultMap(records)}
${coverage === null ? null : marks(coverage)}
</main>
<footer><p>ordeal ${version}${atCommit(commit)} on ${runtime}</p></footer>`;
  return documentOf(`${title} · Ordeal`, body, links.assets);
}

const badges: Readonly<Record<SweepOutcome, string>> = {
  pass: 'Passed',
  fail: 'Failed',
  inconclusive: 'Inconclusive',
  'not deterministic': 'Not deterministic',
  error: 'Error',
  interrupted: 'Interrupted',
};

function titleOf(end: SweepEnd): string {
  const { records } = end;
  const failed = records.filter(({ verdict }) => verdict !== 'pass').length;
  const passes = outcomeOf(end) === 'pass';
  if (failed === 0) return passes ? 'All passed' : 'The sweep did not pass';
  return `${failed} of ${counted(records.length, 'trial')} failed${passes ? ', all muted' : ''}`;
}

function problems(end: SweepEnd): Markup | null {
  const lines = [
    ...(end.differences ?? []).map(
      ({ scenario, seed, message }) => `not deterministic: ${scenario} seed ${seed}: ${message}`,
    ),
    ...problemsOf(end).map(({ kind, message }) => `${kind}: ${message}`),
  ];
  if (lines.length === 0) return null;
  return html`<section aria-labelledby="problems"><h2 id="problems">Problems</h2>
<ul>${lines.map((line) => html`<li>${line}</li>`)}</ul></section>`;
}

/** A line for each distinct failure, and last for each scenario that must break something. */
function bugs({ records, failures }: SweepEnd, links: Links): Markup | null {
  const settled = new Set(failures.map(({ scenario }) => scenario));
  const others = records.filter(
    ({ verdict, scenario }) => verdict !== 'fail' || !settled.has(scenario),
  );
  const lines = [
    ...failures.map((one) => failureLine(one, records, links)),
    ...distinctFailures(others).map((alike) => brokenLine(alike, links)),
  ];
  if (lines.length === 0) return null;
  return html`<section aria-labelledby="bugs"><h2 id="bugs">Violations</h2><div class="scrolls"><table class="bugs">
${head('Violation', 'Trial', 'Details and replay command')}
<tbody>${lines}</tbody></table></div></section>`;
}

const andMore = (seeds: number): Markup | null =>
  seeds === 0 ? null : html`<small> and ${counted(seeds, 'more seed')}</small>`;

/** One that was shrunk, and recognised by what is left of it. */
function failureLine(
  failure: DistinctFailure,
  records: readonly RunRecord[],
  { pageOf }: Links,
): Markup {
  const { scenario, first, property, seeds, status, reproduce } = failure;
  const record = records.find((one) => one.scenario === scenario && one.seed === first);
  const violation = record?.violations.find((one) => one.property === property);
  const [what, how] =
    violation === undefined ? [property, ''] : [headlineOf(violation), violationInWords(violation)];
  const link = record === undefined ? what : html`<a href="${pageOf(record)}">${what}</a>`;
  return html`<tr><td>${link}<small> ${status}</small></td>
<td>${scenario} seed ${first}${andMore(seeds - 1)}</td>
<td>${how}<br><small>${smallestInWords(failure)}</small><br><code>${reproduce}</code></td></tr>`;
}

function brokenLine(
  [first, ...others]: readonly RunRecord[],
  { reproduce, pageOf }: Links,
): Markup {
  const { violations, reason, scenario, seed, verdict } = first!;
  const [violation] = violations;
  const what = violation === undefined ? (reason ?? '') : headlineOf(violation);
  const link = html`<a href="${pageOf(first!)}">${what}</a>`;
  const meant = verdict === 'pass' ? html`<small> (expected)</small>` : null;
  return html`<tr><td>${violation === undefined ? what : link}${meant}</td>
<td>${scenario} seed ${seed}${andMore(others.length)}</td>
<td>${violation === undefined ? null : violationInWords(violation)}<br><code>${reproduce(first!)}</code></td></tr>`;
}

/** The trials of each distinct failure: another property, or the same in another scenario. */
export function distinctFailures(records: readonly RunRecord[]): readonly RunRecord[][] {
  const byBug = new Map<string, RunRecord[]>();
  for (const record of records) {
    const { scenario, violations, verdict, reason } = record;
    if (verdict === 'pass' && violations.length === 0) continue;
    const bug = `${scenario} ${violations[0]?.property ?? reason}`;
    byBug.set(bug, [...(byBug.get(bug) ?? []), record]);
  }
  const isMeant = ([first]: readonly RunRecord[]): number => Number(first!.verdict === 'pass');
  return [...byBug.values()].toSorted((a, b) => isMeant(a) - isMeant(b));
}

function scenarios(records: readonly RunRecord[]): Markup {
  const lines = [...groupByScenario(records)].map(([name, runs]) => {
    const cells = runs.map(({ verdict, seed }) => {
      return html`<i class="cell ${verdict}" title="seed ${seed}: ${verdict}"></i>`;
    });
    const passed = runs.filter(({ verdict }) => verdict === 'pass').length;
    const sum = (pick: (run: RunRecord) => number): number =>
      runs.reduce((all, run) => all + pick(run), 0);
    const speed =
      sum((run) => run.virtualMs) /
      Math.max(
        1,
        sum((run) => run.wallMs),
      );
    const lost = lossNote(runs);
    return html`<tr><th scope="row">${name}</th><td>${passed} of ${runs.length} passed${lost && ` (${lost})`}</td>
<td class="cells">${cells}</td><td>${grouped(speed)} ×</td></tr>`;
  });
  return html`<section aria-labelledby="scenarios"><h2 id="scenarios">Scenarios</h2><div class="scrolls"><table>
${head('Scenario', 'Verdicts', 'Seeds', 'Speed')}
<tbody>${lines}</tbody></table></div></section>`;
}

/** How often each kind of fault took effect in each scenario. */
function faultMap(records: readonly RunRecord[]): Markup | null {
  const counts = new Map<string, number>();
  const kinds = new Set<string>();
  for (const { scenario, injections } of records)
    for (const [kind, { effective }] of Object.entries(injections)) {
      if (effective === 0) continue;
      kinds.add(kind);
      counts.set(`${scenario} ${kind}`, (counts.get(`${scenario} ${kind}`) ?? 0) + effective);
    }
  if (kinds.size === 0) return null;
  const names = [...new Set(records.map(({ scenario }) => scenario))];
  const affected = names.filter((name) => [...kinds].some((kind) => counts.has(`${name} ${kind}`)));
  const columns = affected.map(
    (name) => html`<th scope="col" class="tilted"><span>${name}</span></th>`,
  );
  const lines = [...kinds].sort().map((kind) => {
    const cells = affected.map((name) => heat(counts.get(`${name} ${kind}`) ?? 0));
    return html`<tr><th scope="row">${kind}</th>${cells}</tr>`;
  });
  return html`<section aria-labelledby="faults"><h2 id="faults">Faults that took effect</h2><div class="scrolls">
<table class="heat"><thead><tr><td></td>${columns}</tr></thead><tbody>${lines}</tbody></table></div></section>`;
}

/** Darker by each factor of four. */
function heat(count: number): Markup {
  const level = count === 0 ? 0 : Math.min(5, 1 + Math.floor(Math.log2(count) / 2));
  return html`<td class="heat-${level}">${count === 0 ? '' : count}</td>`;
}

function marks({ sorts, trials }: CoverageSum): Markup {
  const parts = sorts
    .filter((sum) => !isOnlyInLcov(sum))
    .map(withLabels)
    .filter(({ reached, missing }) => reached.length + missing.length > 0)
    .map(({ title, reached, missing }) => {
      const hit = reached.map(({ name, times, trials: many }) => {
        const level = Math.max(1, Math.ceil((5 * many) / trials));
        return html`<li class="heat-${level}" title="${grouped(times)} times">${name} ${many}</li>`;
      });
      const none = missing.map(({ name, means }) => html`<li title="${means}">${name} 0</li>`);
      const open = new Markup(title === 'marks' ? ' open' : '');
      return html`<details${open}><summary>${title}: ${reached.length} reached, ${missing.length} not reached</summary>
<ul class="marks">${hit}${none}</ul></details>`;
    });
  return html`<section aria-labelledby="reached"><h2 id="reached">Coverage</h2>${parts}</section>`;
}
