/** The user's services in terminal output: a violation's story, their traffic, and warnings. */

import { microsToMs } from '../base/time.ts';
import type { ServiceStep } from '../kafka-services/steps.ts';
import type { Warning } from '../services/findings/warnings.ts';
import { isMarked } from '../services/story/steps.ts';
import type { TrialResult, ViolationReport } from '../trial/run/result.ts';
import { atSecond, counted, grouped, table } from './format.ts';
import { printable } from './printable.ts';
import { groupByScenario } from './reporter.ts';
import { laneLines, laneOf, lanesOf, laneText } from './text/lanes.ts';
import { markInWords, siteInWords, stepInWords } from './text/service-words.ts';

/** The steps of a violation by a service; empty for any other violation. */
export const stepsOf = ({ evidence }: Pick<ViolationReport, 'evidence'>): ServiceStep[] =>
  evidence.filter((one) => one.is === 'service');

const untimed: Partial<Record<ServiceStep['did'], string>> = {
  'no-output': 'at the end',
  found: 'in project',
};

/** The story, and then the source around the line at fault. */
export function storyLines(steps: readonly ServiceStep[]): string[] {
  const lanes = lanesOf(steps);
  const opening = steps.find((step) => lanes.includes(laneOf(step)));
  const story = steps.flatMap((step) => {
    const time = untimed[step.did] ?? atSecond(microsToMs(step.atUs));
    if (lanes.includes(laneOf(step))) {
      const head = step === opening ? laneLines(lanes) : [];
      const row = laneLines(lanes.map((lane) => (lane === laneOf(step) ? laneText(step) : '')));
      return [...head, ...row].map(
        (line, at) => `${(at === head.length ? time : '').padEnd(11)}  ${line}`,
      );
    }
    const text = stepInWords(step);
    const [first, ...more] = step.did === 'print' ? text.split('\n') : [text];
    return [
      `${time.padEnd(11)}  ${printable(first!)}`,
      ...more.map((line) => `  | ${printable(line)}`),
    ];
  });
  const marked = steps.find(isMarked);
  const { site, excerpt } = marked ?? {};
  if (site === undefined) return story;
  const { firstLine, lines } = excerpt ?? { firstLine: site.line, lines: [site.text] };
  const width = String(firstLine + lines.length).length;
  const source = lines.map((text, index) => {
    const number = firstLine + index;
    return `${number === site.line ? '>' : ' '} ${String(number).padStart(width)} | ${printable(text)}`.trimEnd();
  });
  const { caller } = site;
  const from = caller ? [printable(`called at ${siteInWords(caller)}: ${caller.text}`)] : [];
  return [...story, '', printable(markInWords(marked!)), ...source, ...from];
}

export const lackCluster = (records: readonly TrialResult[]): boolean =>
  records.length > 0 && records.every(({ cluster }) => cluster === false);

/** A row for each machine of each scenario, summed over its trials. Empty if there is none. */
export function serviceTable(records: readonly TrialResult[]): string {
  const rows = [...groupByScenario(records)].flatMap(([scenario, runs]) => {
    const all = runs.flatMap(({ processes = [] }) => processes);
    return [...new Set(all.map(({ machine }) => machine))].map((machine) => {
      const own = all.filter((one) => one.machine === machine);
      const total = (pick: (one: (typeof own)[number]) => number | undefined): string =>
        grouped(own.reduce((sum, one) => sum + (pick(one) ?? 0), 0));
      return [
        machine,
        scenario,
        total(({ started }) => started),
        total(
          ({ ends }) =>
            ends.filter(({ code, reason }) => code !== 0 && reason !== 'SIGTERM').length,
        ),
        total(({ traffic }) => traffic?.delivered),
        total(({ traffic }) => traffic?.acknowledged),
        total(({ traffic }) => traffic?.commits),
      ];
    });
  });
  const header = [
    'service',
    'scenario',
    'starts',
    'error exits',
    'received',
    'acknowledged',
    'commits',
  ];
  const shown = (row: string[]): string[] => (lackCluster(records) ? row.slice(0, 4) : row);
  return rows.length === 0 ? '' : `${table(shown(header), rows.map(shown))}\n\n`;
}

const mostInExample = 200;

/** An example can quote a service's log. The trial's result has all of it. */
function excerpt(message: string): string {
  const start = message.split('\n', 1)[0]!.slice(0, mostInExample);
  return start === message ? message : `${start}…`;
}

/** The outcomes whose warnings are no anomalies. Only `--coverage` lists them with the others. */
export const printedElsewhere: readonly string[] = ['coverage', 'explanation', 'progress'];

/** A line for each rule and subject, with its number of cases and its first example. */
export function warningLines(
  records: readonly TrialResult[],
  isShown: (warning: Warning) => boolean = () => true,
): string {
  const found = new Map<string, { first: Warning; where: string; cases: number; trials: number }>();
  for (const { scenario, seed, warnings = [] } of records) {
    for (const warning of warnings.filter(isShown)) {
      const key = JSON.stringify([scenario, warning.rule, warning.subject, warning.detail]);
      const sum = found.get(key) ?? {
        first: warning,
        where: `${scenario} seed ${seed}`,
        cases: 0,
        trials: 0,
      };
      found.set(key, { ...sum, cases: sum.cases + warning.count, trials: sum.trials + 1 });
    }
  }
  const lines = [...found.values()].map(({ first, where, cases, trials }) => {
    const count =
      records.length === 1
        ? `${grouped(cases)}×`
        : `${grouped(cases)}× in ${trials} of the trials, first in ${where}`;
    return `! ${first.outcome ?? first.kind}: ${first.rule} (${count}): ${printable(first.kind === 'excused' ? excerpt(first.message) : first.message)}\n`;
  });
  return lines.join('');
}

const inRealTime = 'ran in real time, and does not replay exactly';

export const identityOf = ({ digest, realTime, inexact }: TrialResult): string =>
  realTime ? inRealTime : `digest ${digest}${inexact ? ', not exact' : ''}`;

export function bugInWords(id: string): string {
  const what =
    id === 'current-kafka'
      ? 'the simulated brokers imitate the known bugs of Apache Kafka'
      : 'that bug is injected';
  return printable(`--bug ${id} is on: ${what}. See \`ordeal docs bugs\``);
}

/** A line for each part that was not the real one, and for each scenario with real processes. */
export function standInLines(records: readonly TrialResult[]): string {
  const all = records.flatMap(({ standIns = [] }) => standIns);
  const lines = all.map(({ name, message }) => printable(`stand-in: ${name}: ${message}`));
  for (const { scenario, realTime, inexact, apacheKafka, bug } of records) {
    if (bug !== undefined) lines.push(bugInWords(bug));
    const how = realTime ? inRealTime : 'may not replay exactly';
    if (realTime || inexact)
      lines.push(printable(`${scenario} ${how}${inexact ? `: ${inexact}` : ''}`));
    if (apacheKafka === undefined) continue;
    const { version, notChecked, notInjected, upgrade } = apacheKafka;
    lines.push(
      `Apache Kafka ${version} ran ${realTime ? 'in real time' : 'on the virtual clock'}. ${notChecked.length} properties need the simulation: results.json lists them`,
    );
    if (upgrade)
      lines.push(
        printable(`upgrade to ${upgrade.version}: ${upgrade.steps.join(', ') || 'no step'}`),
      );
    if (notInjected.length > 0) lines.push(`${scenario} left out: ${notInjected.join(', ')}`);
  }
  return [...new Set(lines)].map((line) => `${line}\n`).join('');
}

/** A line for each regression of a service. An inconclusive one has its reason instead. */
export function regressionLines(records: readonly TrialResult[]): string {
  const lines = records.map(({ regression, scenario, verdict }) => {
    if (regression === undefined || verdict === 'inconclusive') return '';
    const { trials, held } = regression;
    if (verdict === 'pass')
      return `${scenario}: passes: the situation occurred ${counted(held, 'time')} and held\n`;
    return `${scenario}: still fails${trials > 1 ? ', with the same kind of fault at another moment' : ''}\n`;
  });
  return lines.join('');
}
