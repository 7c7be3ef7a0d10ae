/**
 * Finds the topics of a service by running it without faults: first idle, to see what it reads, and
 * then with sample records, to see what it writes.
 */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { scenario } from '../../kafka-suite/config/validate.ts';
import type { DependencyMachine } from '../../kafka-suite/dependencies/dependency.ts';
import type { RecordContent } from '../../kafka-suite/history/observed.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { TrialOutcome } from '../../kafka-suite/run/trial.ts';
import { entryPath } from '../../node-runtime/loader/resolve.ts';
import { violationInWords } from '../../report/text/words.ts';
import { UsageError } from '../exit.ts';
import { type Need, needsOf } from './needs.ts';
import { timedTrial, type Watch } from './timed-trial.ts';

export interface ServiceToRun {
  /** An absolute path. */
  readonly entry: string;
  /** The absolute path of the SQL that creates its tables. */
  readonly sql?: string | undefined;
  readonly name: string;
  readonly env: Readonly<Record<string, string>>;
}

export interface Output {
  readonly topic: string;
  /** The JSON field that has the sample's id, if every sample had an output with it. */
  readonly idField: string | null;
  readonly keepsKey: boolean;
}

export interface Discovered {
  readonly inputs: readonly string[];
  readonly outputs: readonly Output[];
  /** Topics that it asked for, but neither read nor wrote. */
  readonly others: readonly string[];
  readonly needs: readonly Need[];
  /** What went wrong in the last run. */
  readonly problem: string | null;
}

const samples = 8;
const sampleOf = (n: number): { key: string; value: string } => ({
  key: `a${n % 8}`,
  value: JSON.stringify({ id: `o${n}` }),
});
/** A scenario needs a topic before any is known. */
const placeholder = 'ordeal.init';
const mostRuns = 5;

/** Throws a UsageError if the entry cannot be loaded. */
export async function discover(service: ServiceToRun, watch: Watch): Promise<Discovered> {
  const needed = neededBy(service);
  const beside = Object.fromEntries(needed.map(([need, machine]) => [need.machine, machine]));
  const topics = new Set<string>();
  let inputs: string[] = [];
  for (let runs = 1; ; runs++) {
    const outcome = await run(service, beside, [...topics], inputs, watch);
    const { observed } = outcome.history;
    const written = observed.of('produce').filter(({ machine }) => machine === service.name);
    const read = [
      ...observed.of('assignment').flatMap(({ partitions }) => partitions.map(topicOf)),
      ...observed.of('delivery').map(({ topic }) => topic),
    ];
    const missing = outcome.result.warnings?.filter(({ rule }) => rule === 'unknown-topic') ?? [];
    const before = topics.size + inputs.length;
    const named = [...read, ...written.map(({ topic }) => topic), ...missing.map((w) => w.detail)];
    for (const topic of named) if (isOrdinary(topic) && topics.size < 20) topics.add(topic);
    const targets = new Set(written.map(({ topic }) => topic));
    // A topic that it reads and writes, such as one for retries, gets no load.
    inputs = [...new Set(read)].filter((topic) => topics.has(topic) && !targets.has(topic)).sort();
    if (topics.size + inputs.length !== before && runs < mostRuns) continue;
    const outputs = [...targets]
      .filter((topic) => topics.has(topic))
      .sort()
      .map((topic) => {
        const records = written.flatMap((one) => (one.topic === topic ? one.records : []));
        return outputOf(topic, records);
      });
    const others = [...topics].filter((topic) => !inputs.includes(topic) && !targets.has(topic));
    const { violations, reason } = outcome.result;
    const problem = violations[0] === undefined ? reason : violationInWords(violations[0]);
    return { inputs, outputs, others, needs: needed.map(([need]) => need), problem };
  }
}

function neededBy({ entry, name, sql }: ServiceToRun): [Need, DependencyMachine][] {
  try {
    const needed = needsOf(entryPath(entry), name, sql);
    if (sql === undefined || needed.some(([{ kind }]) => kind === 'postgres')) return needed;
  } catch (error) {
    throw new UsageError(
      `${error instanceof InvalidInputError ? '--sql' : '--entry'}: ${(error as Error).message}`,
    );
  }
  throw new UsageError('--sql: the service imports no PostgreSQL client: remove the option');
}

const isOrdinary = (topic: string): boolean =>
  topic !== placeholder && /^(?!__)[a-zA-Z0-9._-]{1,249}$/.test(topic);

async function run(
  { entry, env, name }: ServiceToRun,
  beside: Readonly<Record<string, DependencyMachine>>,
  topics: readonly string[],
  inputs: readonly string[],
  watch: Watch,
): Promise<TrialOutcome> {
  try {
    const given = scenario({
      name: 'init',
      description: 'Finds the topics of a service.',
      cluster: { settings: { autoCreateTopicsEnable: true } },
      topics: (topics.length === 0 ? [placeholder] : topics).map((one) => ({
        name: one,
        partitions: 1,
      })),
      workload: { producers: 0, consumers: 0 },
      machines: {
        ...beside,
        [name]: { entry, env, catchUpWithinMs: 10_000, stopWithinMs: 10_000 },
      },
      load: inputs.map((topic) => ({ topic, count: samples, record: sampleOf })),
      faults: {},
      phases: { chaosMs: inputs.length === 0 ? 10_000 : 0, calmMs: 2_000 },
    });
    return (await timedTrial(given, '1', { watch })).outcome as TrialOutcome;
  } catch (error) {
    if (!(error instanceof InvalidInputError)) throw error;
    throw new UsageError(`--entry: ${error.message.replace(/^machines\.\S+: /, '')}`);
  }
}

function outputOf(topic: string, records: readonly RecordContent[]): Output {
  const parsed = records.map(({ key, value }) => ({ key, fields: fieldsOf(value) }));
  const all = Array.from({ length: samples }, (_, n) => n);
  const of = (field: string, n: number) => parsed.find(({ fields }) => fields[field] === `o${n}`);
  const names = Object.keys(parsed[0]?.fields ?? {});
  const idField = names.find((field) => all.every((n) => of(field, n) !== undefined)) ?? null;
  const keepsKey = idField !== null && all.every((n) => of(idField, n)!.key === sampleOf(n).key);
  return { topic, idField, keepsKey };
}

function fieldsOf(value: string | null): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(value ?? '{}')) as Record<string, unknown>;
  } catch {
    return {};
  }
}
