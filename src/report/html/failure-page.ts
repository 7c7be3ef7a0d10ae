/**
 * The page of one violation. Its first screen is plain HTML, told without a script: what broke, how
 * it came about, the proof, and how to see it again. Below it the script shows the whole trial.
 */

import { microsToMs } from '../../base/time.ts';
import type { Explanation } from '../../harness/search/explain/explanation.ts';
import type { Evidence } from '../../kafka-suite/checks/evidence.ts';
import type { RunRecord, ViolationReport } from '../../trial/run/result.ts';
import { checkedOf } from '../checked.ts';
import { explanationInWords } from '../explanation.ts';
import { counted } from '../format.ts';
import { loadSums } from '../partition-load.ts';
import { identityOf, stepsOf } from '../services.ts';
import type { Story } from '../story/moment.ts';
import { momentInWords } from '../story/words.ts';
import {
  evidenceInWords,
  headlineOf,
  propertyInWords,
  timeOf,
  violationInWords,
} from '../text/words.ts';
import { checkedSection } from './checked.ts';
import { course } from './course.ts';
import { documentOf, type PageAssets } from './document.ts';
import { fixSection } from './fix.ts';
import { dataElement, html, Markup } from './markup.ts';
import { loadSection } from './partition-load.ts';
import { sequenceSection } from './sequence.ts';
import { sourceSection } from './source.ts';

export interface FailurePage {
  readonly record: RunRecord;
  readonly story: Story;
  /** What happens in the scenario, in a sentence. */
  readonly summary: string;
  /** The command that runs it again. */
  readonly reproduce: string;
  /** Null where nobody has looked for what it needs. */
  readonly explanation: Explanation | null;
  /** `ordeal 0.1.0 @ abc1234 on node 20.20.2`. */
  readonly madeBy: string;
  /** Trace and history, compressed, as `payload.ts` describes them. */
  readonly payload: string;
  /** The span in which the payload has every record, and the limit; absent if it has them all. */
  readonly window?: { readonly fromUs: number; readonly toUs: number; readonly limit: string };
  readonly assets: PageAssets;
}

export function failurePage(page: FailurePage): string {
  const { record, payload, assets } = page;
  const [first] = record.violations;
  const title = first === undefined ? (record.reason ?? record.verdict) : headlineOf(first);
  const body = html`
<header class="top">
  <p><strong>Ordeal</strong> <span>${record.scenario}</span> <span>seed ${record.seed}</span></p>
  <button type="button" id="theme" hidden>Dark</button>
</header>
<main>
${firstScreen(page, title)}
${others(record)}
${warnings(record)}
${standIns(record)}
${windowNote(page)}
<section id="explorer" aria-label="The whole trial" aria-busy="true">
  <noscript><p>The timeline of the trial needs JavaScript.</p></noscript>
</section>
${loadSection(loadSums([record]))}
${checkedSection(checkedOf({ records: [record] }))}
</main>
<footer><p>${page.madeBy} · ${identityOf(record)}</p></footer>
${dataElement('page-data', { ...focusOf(page), window: page.window, cluster: record.cluster })}
<script type="application/gzip" id="payload">${new Markup(payload)}</script>`;
  return documentOf(`${title} · ${record.scenario} seed ${record.seed}`, body, assets);
}

/** What the timeline shows first: the moment that decided, or else when the violation was seen. */
export function focusOf({
  record,
  story: { moments, turn },
}: Pick<FailurePage, 'record' | 'story'>): {
  partition: string;
  atUs: number;
  place: number;
} {
  const [first] = record.violations;
  const { atUs, place } = moments[turn ?? 0] ?? { atUs: (first?.at ?? 0) * 1000, place: -1 };
  const partition = (first?.subject?.partition ?? '').replace(/#\d+$/, '');
  return { partition, atUs, place };
}

function windowNote({ window }: FailurePage): Markup | null {
  if (window === undefined) return null;
  return html`<p class="note" id="truncated">The trace is longer than the ${window.limit} that a page
holds. The timeline has every event from ${seconds(window.fromUs)} to ${seconds(window.toUs)}.
Outside that window it has only faults, phases, processes and changes of the cluster's state, so
offsets and counts are incomplete. The command under Reproduce writes the whole trace, and
<code>ordeal trace</code> prints it.</p>`;
}

function firstScreen(page: FailurePage, title: string): Markup {
  const { record, story, reproduce } = page;
  const [first] = record.violations;
  const steps = first === undefined ? [] : stepsOf(first);
  const said = first === undefined ? null : violationInWords(first);
  return html`<section class="verdict" aria-labelledby="title">
  ${badge(record)}
  <h1 id="title">${title}</h1>
  ${said === null ? null : html`<p class="case">${steps.length > 0 ? `${said}.` : sentence(said)}</p>`}
  ${explanation(page)}
</section>
<div class="columns">
  <section aria-labelledby="story">
    <h2 id="story">What happened</h2>
    <ol class="story">${story.moments.map((_, at) => storyLine(story, at))}</ol>
  </section>
  <div>
    ${first === undefined || steps.length > 0 ? sourceSection(steps) : proof(first)}
    <section aria-labelledby="again">
      <h2 id="again">Reproduce</h2>
      <div class="command"><code id="command">${reproduce}</code>
      <button type="button" data-copy="command">Copy</button></div>
    </section>
  </div>
</div>
${first === undefined ? null : fixSection(first)}
${sequenceSection(steps)}
${course(story)}
${page.explanation === null ? null : needs(page.explanation, record)}`;
}

function badge({ verdict, expected }: RunRecord): Markup {
  if (verdict === 'fail') return html`<p class="badge fail">Failed</p>`;
  if (verdict === 'inconclusive') return html`<p class="badge">Inconclusive</p>`;
  return expected === null
    ? html`<p class="badge pass">Passed</p>`
    : html`<p class="badge expected">Expected violation</p>`;
}

function explanation({ record, summary }: FailurePage): Markup {
  const { reason, expected, violations } = record;
  const isMeant = expected !== null && violations[0]?.property === expected;
  const beyond =
    isMeant && record.cluster !== false
      ? ' Kafka does not guarantee this property in this configuration.'
      : '';
  return html`${reason === null ? null : html`<p>${sentence(reason)}</p>`}
<p class="note">Scenario: ${summary}${beyond}</p>`;
}

function storyLine({ moments, turn }: Story, at: number): Markup {
  const moment = moments[at]!;
  const isTurn = at === turn;
  const isStep = moment.is === 'evidence' && moment.evidence.is === 'service';
  const why = isStep ? 'Look here first.' : 'From here on the violation is inevitable.';
  const after = html`<strong class="turn">${why}</strong>`;
  const [text = '', ...lines] = momentInWords(moment).split('\n');
  const output = lines.map((line) => html`<br><code>${line}</code>`);
  return html`<li${isTurn ? new Markup(' class="is-turn"') : null}>
  ${link(moment.atUs, moment.place)} <span>${text}${output} ${isTurn ? after : null}</span></li>`;
}

function needs(explanation: Explanation, { faults }: RunRecord): Markup {
  const lines = explanationInWords(explanation, faults).map((line) => html`<li>${line}</li>`);
  const bars = explanation.futures.map(({ atUs, broke, of }) => {
    const share = Math.round((100 * broke) / of);
    return html`<li>${link(atUs)} <span class="bar"><i style="width:${share}%"></i></span>
<span>${broke} of ${of}</span></li>`;
  });
  const curve = html`<div><h2>Continuations that still fail if all faults end at that time</h2>
<ul class="futures">${bars}</ul></div>`;
  return html`<section class="columns" aria-label="What it depends on">
<div><h2>What it depends on</h2><ul class="needs">${lines}</ul></div>
${bars.length === 0 ? null : curve}</section>`;
}

/** `place`: of a record in the trace; without one the link leads to the last by then. */
function link(atUs: number, place = -1): Markup {
  const record = place < 0 ? '' : `&n=${place}`;
  const at = `#t=${(atUs / 1_000_000).toFixed(6)}${record}`;
  return html`<a href="${at}"><time>${seconds(atUs)}</time></a>`;
}

const seconds = (atUs: number): string => `${(microsToMs(atUs) / 1000).toFixed(3)} s`;

const mostBrokeWith = 3;

function proof(violation: ViolationReport): Markup {
  const { property, evidence, brokeWith } = violation;
  const more =
    brokeWith.length > mostBrokeWith ? ` and ${brokeWith.length - mostBrokeWith} more` : '';
  const named = brokeWith.slice(0, mostBrokeWith).join(', ');
  const also = html`<p class="note">Also violated as a consequence: ${named}${more}.</p>`;
  return html`<section aria-labelledby="proof">
  <h2 id="proof">Evidence</h2>
  <p><code>${property}</code>: ${propertyInWords(violation)}.</p>
  <ul class="proof">${evidence.toSorted(byTime).map(evidenceItem)}</ul>
  ${brokeWith.length === 0 ? null : also}
</section>`;
}

/** What has no time comes last. */
const byTime = (a: Evidence, b: Evidence): number =>
  (timeOf(a) ?? Number.MAX_VALUE) - (timeOf(b) ?? Number.MAX_VALUE);

function evidenceItem(evidence: Evidence): Markup {
  const atUs = timeOf(evidence);
  const when = atUs === null ? html`<span class="end">at the end</span>` : link(atUs);
  return html`<li>${when} <span>${sentence(evidenceInWords(evidence))}</span></li>`;
}

function others({ violations }: RunRecord): Markup | null {
  const [, ...more] = violations;
  if (more.length === 0) return null;
  const lines = more.map(
    (one) => html`<li><code>${one.property}</code> ${violationInWords(one)}</li>`,
  );
  return html`<details class="others"><summary>${counted(more.length, 'more violation')} in this
trial</summary><ul>${lines}</ul></details>`;
}

function warnings({ warnings: all = [] }: RunRecord): Markup | null {
  if (all.length === 0) return null;
  const lines = all.map(
    ({ kind, outcome = kind, rule, count, message }) =>
      html`<li>${outcome}: <code>${rule}</code> (${count}×) ${message}</li>`,
  );
  return html`<details class="others"><summary>${counted(all.length, 'warning')}</summary>
<ul>${lines}</ul></details>`;
}

function standIns({ standIns: all = [] }: RunRecord): Markup | null {
  if (all.length === 0) return null;
  const lines = all.map(({ name, message }) => html`<li><code>${name}</code>: ${message}</li>`);
  return html`<details class="others"><summary>${counted(all.length, 'stand-in')}</summary>
<ul>${lines}</ul></details>`;
}

/** With a capital, but for names of machines, and a full stop. */
function sentence(text: string): string {
  const begun = /^[a-z]+\d/.test(text) ? text : `${text[0]!.toUpperCase()}${text.slice(1)}`;
  return /[.…]$/.test(begun) ? begun : `${begun}.`;
}
