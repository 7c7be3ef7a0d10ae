/** What a pass says beside its verdict: what was checked, what was not, and what is suspected. */

import { groupBy } from '../base/collections.ts';
import { describeFailedCheck } from '../harness/run/result.ts';
import * as services from '../kafka-services/checks/properties.ts';
import type { TrialResult } from '../trial/run/result.ts';
import { firstFew } from './format.ts';
import { printable } from './printable.ts';
import { groupByScenario } from './reporter.ts';
import { propertyLabel, violationInWords } from './text/words.ts';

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
  if (isChecked(ofOutputs)) return delivery ? 'checked delivery and outputs' : 'checked outputs';
  if (delivery) return 'checked delivery, not outputs';
  return runs.some(lacksExpect) ? 'loss was not checked' : null;
}

const mostLines = 5;

/** A line for each scenario whose passes all left guarantees out. Equal ones share a line. */
export function notCheckedLines(runs: readonly TrialResult[]): string {
  const passes = runs.filter(({ verdict, notChecked }) => verdict === 'pass' && notChecked);
  const scenarios = [...groupByScenario(passes)].flatMap(([name, [first, ...rest]]) => {
    const left = first!.notChecked!.filter((one) =>
      rest.every((run) => run.notChecked!.includes(one)),
    );
    return left.length === 0 ? [] : { name, left: firstFew(left.map(propertyLabel), 4) };
  });
  const isAlone = runs.every(({ scenario }) => scenario === runs[0]!.scenario);
  const lines = [...groupBy(scenarios, ({ left }) => left)].map(([left, all]) => {
    const where = isAlone
      ? ''
      : ` in ${firstFew(
          all.map(({ name }) => name),
          2,
        )}`;
    return `not checked${where}: ${left}\n`;
  });
  const more =
    lines.length > mostLines ? 'results.json has notChecked for the other scenarios\n' : '';
  return lines.slice(0, mostLines).join('') + more + leftOutLines(runs);
}

/** For the runs of one scenario. Null if it leaves nothing out. */
export function leftOutNote([first]: readonly TrialResult[]): string | null {
  const { checked = 0, leftOut = [] } = first?.found ?? {};
  return leftOut.length === 0
    ? null
    : `${leftOut.length} of ${checked + leftOut.length} routes, topics and programs not checked`;
}

const leftOutLines = (runs: readonly TrialResult[]): string =>
  [...groupByScenario(runs.filter(({ found }) => found?.leftOut.length))]
    .map(
      ([name, own]) =>
        `${name}: ${leftOutNote(own)}: ${printable(firstFew([...own[0]!.found!.leftOut], 4))}\n`,
    )
    .join('');

/** The properties of `mayBreak` that passing trials violated. */
export function toleratedNote(runs: readonly TrialResult[]): string | null {
  const violated = runs.flatMap(({ violations }) =>
    violations.flatMap((one) => [one.property, ...one.brokeWith]),
  );
  const names = [...new Set(violated)].map(propertyLabel);
  return names.length === 0 ? null : printable(`mayBreak allowed ${firstFew(names, 3)}`);
}

/** The diagnostics that threw in a trial that passed. */
export const failedDiagnostics = ({ verdict, failedChecks = [] }: TrialResult): string[] =>
  verdict === 'pass' ? failedChecks.map((one) => describeFailedCheck(one, propertyLabel)) : [];

/** One line for each. */
export const suspicionLines = (run: TrialResult): string[] =>
  [
    ...(run.suspicions ?? []).map(
      (one) => `${propertyLabel(one.property)}: ${violationInWords(one)}`,
    ),
    ...failedDiagnostics(run),
  ].map((line) => `suspicion: ${line}`);

export const hasSuspicions = (run: TrialResult): boolean =>
  run.suspicions !== undefined || failedDiagnostics(run).length > 0;
