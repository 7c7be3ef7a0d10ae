/**
 * `npm run differential -- --kafka DIR`: the same dialogue with Apache Kafka and with `serve`.
 *
 *   --kafka DIR    where Kafka's jars are; else the environment's KAFKA_LIB
 *   --only TEXTS   only groups whose name contains one of them, comma between; `src/kafka/differences.md` stays as it is
 *   --report FILE  also writes what is unexplained, gathered by kind
 *
 * Exit codes: 0 all differences are explained, 1 some are not, 64 usage, 69 no Java or no jars, 130
 * interrupted.
 */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { Group } from './dialogue.ts';
import { groups } from './dialogues/all.ts';
import { explanations } from './explained.ts';
import type { Partner } from './perform.ts';
import { casesOf, differencesPage, openReport } from './report.ts';
import { exitCode, findKafka, withClusters } from './side-by-side.ts';
import { countOf, type Judged, judge } from './verdicts.ts';

/** The dialogue is short: Java has no use for its second compiler. */
const javaOptions = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      kafka: { type: 'string' },
      only: { type: 'string', default: '' },
      report: { type: 'string' },
    },
  });
  const { jars, version } = findKafka(values.kafka);
  const chosen = groups().filter(({ name }) =>
    values.only.split(',').some((text) => name.includes(text)),
  );
  if (chosen.length === 0) {
    console.error(`--only: no group has "${values.only}" in its name`);
    return exitCode.usage;
  }
  const judged: Judged[] = [];
  for (const isSecured of [false, true]) {
    const some = chosen.filter((group) => group.isSecured === isSecured);
    if (some.length === 0) continue;
    const outcome = await withClusters({ jars, javaOptions, isSecured }, (partners) =>
      compare(some, partners, (soFar) => {
        if (values.report === undefined) return;
        writeFileSync(values.report, openReport(version, [...judged, ...soFar]));
      }),
    );
    if (outcome.broken !== null) {
      console.error(outcome.broken);
      return exitCode.unexplained;
    }
    judged.push(...outcome.judged);
  }
  if (values.only === '') {
    const page = resolve(import.meta.dirname, '../../src/kafka/differences.md');
    writeFileSync(page, differencesPage(version, judged));
    sayStale(judged);
  }
  return conclude(version, judged);
}

interface Outcome {
  readonly judged: readonly Judged[];
  /** Why the dialogue ended before its end. */
  readonly broken: string | null;
}

async function compare(
  chosen: readonly Group[],
  [apache, ours]: readonly [Partner, Partner],
  onGroup: (soFar: readonly Judged[]) => void,
): Promise<Outcome> {
  const judged: Judged[] = [];
  for (const group of chosen) {
    const began = performance.now();
    const facts = await Promise.all([apache.perform(group), ours.perform(group)]).catch(String);
    if (typeof facts === 'string') {
      const left = chosen.length - chosen.indexOf(group);
      return { judged, broken: `broken off with ${left} groups left, at ${group.name}: ${facts}` };
    }
    const [theirs, own] = facts;
    const these = group.cases.map(({ name }) =>
      judge(group.name, name, theirs.get(name)!, own.get(name)!),
    );
    judged.push(...these);
    onGroup(judged);
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    console.log(`${group.name}: ${summary(these)} (${seconds} s)`);
  }
  return { judged, broken: null };
}

function summary(judged: readonly Judged[]): string {
  const counts = (['agrees', 'message only', 'explained', 'unexplained'] as const)
    .map((verdict) => `${countOf(judged, verdict)} ${verdict}`)
    .join(', ');
  return `${judged.length} cases, ${counts}`;
}

function sayStale(judged: readonly Judged[]): void {
  for (const each of explanations) {
    if (casesOf(each, judged) === 0) console.log(`explains nothing any more: ${each.what}`);
  }
}

function conclude(version: string, judged: readonly Judged[]): number {
  console.log(`Apache Kafka ${version} and ours: ${summary(judged)}`);
  return countOf(judged, 'unexplained') === 0 ? exitCode.ok : exitCode.unexplained;
}

process.exitCode = await main();
