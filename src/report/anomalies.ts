/** Allowed and excused anomalies as text, from a note in a verdict to full tables. */

import type { Anomalies } from '../harness/check/ledger.ts';
import * as services from '../kafka-services/checks/properties.ts';
import * as delivery from '../kafka-suite/checks/delivery/properties.ts';
import type { Warning } from '../services/findings/warnings.ts';
import { excuses } from '../trial/checks/excuses.ts';
import type { TrialResult } from '../trial/run/result.ts';
import type { AnomalySum, Checked } from './checked.ts';
import { acceptedNote } from './checked-note.ts';
import { counted, firstFew, grouped, table } from './format.ts';
import { printable } from './printable.ts';

/** The first list is what replicas lack, and the second what consumers miss: the same writes. */
const lossProperties: readonly (readonly string[])[] = [
  [delivery.ackedNotLost.name],
  [delivery.lostWrite.name, delivery.unseen.name],
  [services.serviceWritesSurvive.name],
];

export const isAllowedLoss = ({ kind, property }: Anomalies): boolean =>
  kind === 'allowed' && lossProperties.some((names) => names.includes(property));

const sumOf = (all: readonly { readonly count: number }[]): number =>
  all.reduce((sum, { count }) => sum + count, 0);

/** `12 acknowledged writes lost, allowed by acks=1`; null if no allowed loss happened. */
export function lossNote(runs: readonly TrialResult[]): string | null {
  const rules = new Set<string>();
  let lost = 0;
  for (const { anomalies = [], warnings = [] } of runs) {
    const losses = anomalies.filter(isAllowedLoss);
    const [stored, read, ofServices] = lossProperties.map((names) =>
      sumOf(losses.filter(({ property }) => names.includes(property))),
    );
    const warned = warnings.filter(({ rule }) => rule === 'lost-by-setting');
    lost += Math.max(stored!, read!) + Math.max(ofServices!, sumOf(warned));
    for (const { rule } of losses) rules.add(rule);
    for (const { detail } of warned) if (detail) rules.add(detail);
  }
  if (lost === 0) return null;
  // Under acks=0 nothing is acknowledged.
  const writes = counted(lost, rules.has('acks=0') ? 'write' : 'acknowledged write');
  return printable(`${writes} lost, allowed by ${[...rules].sort().join(' and ')}`);
}

/** The verdict of one trial, with its allowed losses and accepted gaps if it passed. */
export function verdictInWords(run: TrialResult): string {
  const notes = [run.expected === null && lossNote([run]), acceptedNote([run])].filter(Boolean);
  return run.verdict === 'pass' && notes.length > 0 ? `pass (${notes.join('; ')})` : run.verdict;
}

const ofServices: ReadonlySet<string> = new Set(
  Object.values(services).flatMap((one) => ('name' in one ? one.name : [])),
);

/** Leaves out allowed losses, and the cluster's anomalies if every trial runs services. */
function otherAnomalies({ anomalies }: Checked, runs: readonly TrialResult[]): AnomalySum[] {
  const isOfServices = runs.every(({ processes }) => processes !== undefined);
  return anomalies.filter(
    (one) => !isAllowedLoss(one) && (!isOfServices || ofServices.has(one.property)),
  );
}

/** The cases of the other anomalies, and of the warnings for which `isCounted` holds. */
export const anomalyCount = (
  checked: Checked,
  runs: readonly TrialResult[],
  isCounted: (warning: Warning) => boolean,
): number =>
  sumOf(otherAnomalies(checked, runs)) +
  sumOf(runs.flatMap(({ warnings = [] }) => warnings.filter(isCounted)));

/**
 * One line that counts the other anomalies, with their main reasons; empty if there are none.
 * `where` says where they are listed.
 */
export function anomalyLine(checked: Checked, runs: readonly TrialResult[], where: string): string {
  const shown = otherAnomalies(checked, runs);
  const counts = (['allowed', 'excused'] as const).flatMap((kind) => {
    const own = shown.filter((one) => one.kind === kind);
    const rules = [...Map.groupBy(own, ({ rule }) => rule)]
      .map(([rule, all]) => ({ rule, count: sumOf(all) }))
      .sort((a, b) => b.count - a.count)
      .map(({ rule, count }, _, all) => (all.length === 1 ? rule : `${rule} ${grouped(count)}`));
    return own.length === 0
      ? []
      : printable(`${grouped(sumOf(own))} ${kind} (${firstFew(rules, 2)})`);
  });
  return counts.length === 0 ? '' : `anomalies: ${counts.join(', ')}; ${where}\n`;
}

const reasons: ReadonlyMap<string, string> = new Map(excuses.map((one) => [one.name, one.reason]));

/** Why it is not a violation. A custom excuse has only its name here. */
export const reasonOf = ({ kind, rule }: Anomalies): string =>
  kind === 'allowed' ? `Allowed by ${rule}.` : (reasons.get(rule) ?? 'A custom excuse.');

export const exampleOf = ({ scenario, seed, first }: AnomalySum): string =>
  `${scenario} seed ${seed}: ${first.message}`;

export const exercisedHeader = [
  'properties exercised',
  'times',
  'guaranteed',
  'trials guaranteed',
  'skipped',
];

export const exercisedRows = ({ exercised }: Checked): string[][] =>
  Object.entries(exercised)
    .map(([name, { times, guaranteed, trials, skipped = {} }]) => [
      name,
      ...[times, guaranteed, trials].map(grouped),
      Object.entries(skipped)
        .map(([excuse, count]) => printable(`${excuse}: ${grouped(count)}`))
        .join(', '),
    ])
    .sort(([a], [b]) => (a! < b! ? -1 : 1));

/** A table of all anomalies, then the reason for each excuse; empty if there are none. */
export function anomalyTable({ anomalies }: Checked): string {
  if (anomalies.length === 0) return '';
  const rows = anomalies.map((one) => [
    one.property,
    printable(`${one.kind}: ${one.rule}`),
    grouped(one.count),
    grouped(one.trials),
    `${one.scenario} ${one.seed}`,
  ]);
  const excused = anomalies.filter(({ kind }) => kind === 'excused');
  const why = new Set(excused.map((one) => printable(`  ${one.rule}: ${reasonOf(one)}`)));
  const header = ['anomalies', 'why not a violation', 'cases', 'trials', 'first seed'];
  return [table(header, rows), ...[...why].sort()].join('\n');
}
