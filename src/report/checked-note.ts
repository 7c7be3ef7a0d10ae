/** What a pass says beside its verdict: what was checked, what was not, and what is suspected. */

import { acceptLine, entryOf } from '../harness/run/accepted-gaps.ts';
import { describeFailedCheck } from '../harness/run/result.ts';
import * as services from '../kafka-services/checks/properties.ts';
import type { TrialResult } from '../trial/run/result.ts';
import { firstFew } from './format.ts';
import { printable } from './printable.ts';
import { groupByScenario } from './reporter.ts';
import { violationInWords } from './text/words.ts';

const ofOutputs = [
  ...services.flowProperties,
  services.aggregateResult,
  services.joinResult,
  services.inputHandled,
];

export const lacksExpect = ({ warnings = [] }: TrialResult): boolean =>
  warnings.some(({ rule }) => rule === 'loss-not-checked');

/** It names only what every run checked. Null if that is nothing, and no run lacks `expect`. */
export function checkedNote(runs: readonly TrialResult[]): string | null {
  const isChecked = (properties: readonly { readonly name: string }[]): boolean =>
    runs.every(({ exercised = {} }) => properties.some(({ name }) => name in exercised));
  const delivery = isChecked([services.serviceReceivesRecords]);
  const gaps = runs
    .flatMap(({ warnings = [] }) => warnings)
    .filter((one) => one.class === 'not-checked' && one.rule !== 'loss-not-checked');
  if (gaps.length > 0) {
    const checked = [delivery && 'delivery', isChecked(services.flowProperties) && 'flows']
      .filter(Boolean)
      .join(' and ');
    // `acceptedNote` names the gaps of a run that lists them.
    const names = runs.every((run) => run.gaps) ? [] : [...new Set(gaps.map(({ rule }) => rule))];
    const notes = [checked && `checked ${checked}`, names[0] && `gaps: ${names.join(', ')}`];
    return notes.filter(Boolean).join('; ') || null;
  }
  if (isChecked(ofOutputs)) return delivery ? 'checked delivery and outputs' : 'checked outputs';
  if (delivery) return 'checked delivery, not outputs';
  return runs.some(lacksExpect) ? 'loss was not checked' : null;
}

/** The guarantees that all passes of a scenario left out. Several scenarios get a count. */
export function notCheckedLines(runs: readonly TrialResult[], listsAll = false): string {
  const passes = runs.filter(({ verdict, notChecked }) => verdict === 'pass' && notChecked);
  const scenarios = [...groupByScenario(passes)].flatMap(([name, [first, ...rest]]) => {
    const left = first!.notChecked!.filter((one) =>
      rest.every((run) => run.notChecked!.includes(one)),
    );
    return left.length === 0 ? [] : { name, left: left };
  });
  const all = [...new Set(scenarios.flatMap(({ left }) => left))];
  const isAlone = runs.every(({ scenario }) => scenario === runs[0]!.scenario);
  const brief = isAlone
    ? firstFew(all, 4)
    : `${all.length} of the guarantees, in at least one scenario; --coverage lists them`;
  const lines = listsAll
    ? scenarios.map(({ name, left }) => `not checked in ${name}: ${left.join(', ')}\n`).join('')
    : `not checked: ${brief}\n`;
  return (all.length > 0 ? lines : '') + leftOutLines(runs);
}

/** For the runs of one scenario. Null if it leaves nothing out. */
export function leftOutNote([first]: readonly TrialResult[]): string | null {
  const { checked = 0, leftOut = [] } = first?.found ?? {};
  return leftOut.length === 0
    ? null
    : `${leftOut.length} of ${checked + leftOut.length} routes, topics and programs not checked`;
}

export const leftOutLines = (runs: readonly TrialResult[]): string =>
  [...groupByScenario(runs.filter(({ found }) => found?.leftOut.length))]
    .map(
      ([name, own]) =>
        `${name}: ${leftOutNote(own)}: ${printable(firstFew([...own[0]!.found!.leftOut], 4))}\n`,
    )
    .join('');

/** The gaps of `acceptGaps` that the runs had. */
export function acceptedNote(runs: readonly TrialResult[]): string | null {
  const all = runs.flatMap(({ gaps = [] }) => gaps);
  const names = new Set(all.flatMap((one) => (one.accepted ? entryOf(one) : [])));
  return names.size === 0 ? null : printable(`accepted gaps: ${firstFew([...names], 3)}`);
}

/** One line that accepts the gaps of all seeds, for each scenario with gaps in several. */
export const acceptLines = (runs: readonly TrialResult[]): string =>
  [...groupByScenario(runs.filter(({ acceptGaps }) => acceptGaps))]
    .filter(([, own]) => own.length > 1)
    .map(([name, own]) => {
      const line = acceptLine(own.flatMap(({ acceptGaps }) => acceptGaps!));
      return `${printable(`To accept the gaps of all seeds, give ${name} ${line}`)}\n`;
    })
    .join('');

/** The properties of `mayBreak` that passing trials violated. */
export function toleratedNote(runs: readonly TrialResult[]): string | null {
  const violated = runs.flatMap(({ violations }) =>
    violations.flatMap((one) => [one.property, ...one.brokeWith]),
  );
  const names = [...new Set(violated)];
  return names.length === 0 ? null : printable(`mayBreak allowed ${firstFew(names, 3)}`);
}

/** The diagnostics that threw in a trial that passed. */
export const failedDiagnostics = ({ verdict, failedChecks = [] }: TrialResult): string[] =>
  verdict === 'pass' ? failedChecks.map((one) => describeFailedCheck(one)) : [];

/** One line for each. */
export const suspicionLines = (run: TrialResult): string[] =>
  [
    ...(run.suspicions ?? []).map((one) => `${one.property}: ${violationInWords(one)}`),
    ...failedDiagnostics(run),
  ].map((line) => `suspicion: ${line}`);

export const hasSuspicions = (run: TrialResult): boolean =>
  run.suspicions !== undefined || failedDiagnostics(run).length > 0;
