/** The load per partition of one or more trials, as the terminal and the pages show it. */
import type { TrialResult } from '../trial/run/result.ts';
import { grouped, table } from './format.ts';
import { groupByScenario } from './reporter.ts';

export interface TopicLoadSum {
  readonly scenario: string;
  readonly topic: string;
  readonly skewed: boolean;
  readonly total: number;
  /** All partitions, the busiest first. */
  readonly partitions: readonly { readonly index: number; readonly records: number }[];
}

/** Summed over the trials of each scenario. Topics without records are left out. */
export function loadSums(results: readonly TrialResult[]): TopicLoadSum[] {
  return [...groupByScenario(results)].flatMap(([scenario, runs]) => {
    const topics = new Map<string, { skewed: boolean; sums: number[] }>();
    for (const { topic, skewed, records } of runs.flatMap((run) => run.partitionLoad ?? [])) {
      const sums = topics.get(topic)?.sums ?? [];
      for (const [index, count] of records.entries()) sums[index] = (sums[index] ?? 0) + count;
      topics.set(topic, { skewed, sums });
    }
    return [...topics].flatMap(([topic, { skewed, sums }]) => {
      const total = sums.reduce((sum, count) => sum + count, 0);
      const partitions = sums.map((records, index) => ({ index, records }));
      partitions.sort((a, b) => b.records - a.records);
      return total === 0 ? [] : [{ scenario, topic, skewed, total, partitions }];
    });
  });
}

export const shareInWords = (records: number, total: number): string =>
  `${((100 * records) / total).toFixed(1)} %`;

/** A row for each topic with skewed keys. Empty if there is none. */
export function skewTable(results: readonly TrialResult[]): string {
  const rows = loadSums(results)
    .filter(({ skewed }) => skewed)
    .map(({ scenario, topic, total, partitions }) => {
      const { index, records } = partitions[0]!;
      const toMean = `${((records * partitions.length) / total).toFixed(1)}×`;
      const counts = [grouped(partitions.length), grouped(total)];
      return [
        topic,
        scenario,
        ...counts,
        `${topic}-${index}`,
        shareInWords(records, total),
        toMean,
      ];
    });
  const header = ['topic', 'scenario', 'partitions', 'records', 'busiest', 'share', 'to the mean'];
  return rows.length === 0 ? '' : `${table(header, rows)}\n\n`;
}
