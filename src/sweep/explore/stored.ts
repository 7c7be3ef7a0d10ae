/** `explore.json`: the result of an exploration, or of one of its shards. */
import * as z from 'zod';
import { parseEditedJson } from '../../base/edited-json.ts';
import { issueInWords } from '../../harness/scenario/input-error.ts';
import type { ExplorationReport } from '../../report/exploration.ts';
import { type Column, columns, keyOfRow } from '../../services/explore/experiments.ts';
import { outcomes, type Row, worseOf } from '../../services/explore/table.ts';
import { pointSchema } from '../../services/faults/point.ts';
import { propertyNameOf } from '../../stored/names.ts';
import { readFormatVersion } from '../../stored/version.ts';
import { UsageError } from '../exit.ts';
import { readLimited } from '../files/read-limited.ts';
import type { Shard } from '../seeds.ts';

export const explorationVersion = 1;

export interface StoredExploration extends ExplorationReport {
  readonly version: number;
  /** The digest of the scenario and its services. */
  readonly code: string;
  readonly shard: Shard;
  /** Whether its gaps are among its problems. */
  readonly complete?: boolean | undefined;
}

const schema = z.object({
  ...{ version: z.int(), scenario: z.string(), seed: z.string(), code: z.string() },
  cluster: z.literal(false).optional(),
  complete: z.boolean().optional(),
  shard: z.object({ index: z.int().min(1), count: z.int().min(1).max(100_000) }),
  ...{ trials: z.int(), pairs: z.int(), problems: z.array(z.string()) },
  failures: z.array(
    z.object({
      property: z.string().transform(propertyNameOf),
      faults: z.string(),
      reproduce: z.string(),
    }),
  ),
  rows: z.array(
    z.object({
      service: z.string(),
      point: pointSchema,
      source: z.object({ path: z.string(), line: z.int() }).nullable(),
      cells: z.partialRecord(z.enum(columns as [Column]), z.enum(outcomes)),
    }),
  ),
});

/** Throws a UsageError. */
export function readExploration(path: string): StoredExploration {
  try {
    const json = parseEditedJson(readLimited(path, 64));
    readFormatVersion(json, 'it', explorationVersion);
    const { data, error } = schema.safeParse(json);
    if (error)
      throw new Error(`${issueInWords(error.issues[0]!)}: pass the explore.json of a shard`);
    return data;
  } catch (error) {
    throw new UsageError(`--merge: ${path}: ${(error as Error).message}`);
  }
}

/** A shard that is missing, or that explored other code, is a problem of the result. */
export function mergeExplorations(
  all: readonly StoredExploration[],
  code: string,
  complete = true,
): StoredExploration {
  const first = all[0]!;
  const { count } = first.shard;
  const problems = all.flatMap(({ shard, problems }) =>
    problems.map((one) => `shard ${shard.index}: ${one}`),
  );
  for (const { shard, seed, code: explored } of all)
    if (explored !== code || seed !== first.seed || shard.count !== count)
      problems.push(
        `shard ${shard.index}/${shard.count} has other code, another seed or another count: run it again`,
      );
  for (const { shard } of all.filter((one) => complete && !one.complete))
    problems.push(
      `shard ${shard.index}/${shard.count} did not report its gaps: run it again without --no-complete`,
    );
  const missing = Array.from({ length: count }, (_, at) => at + 1).filter(
    (index) => !all.some(({ shard }) => shard.index === index),
  );
  if (missing.length > 0)
    problems.push(`shard ${missing.slice(0, 20).join(', ')} of ${count} did not report`);
  const rows = new Map<string, Row>();
  for (const row of all.flatMap((one) => one.rows)) {
    const cells = { ...rows.get(keyOfRow(row))?.cells };
    for (const column of Object.keys(row.cells) as Column[])
      cells[column] = worseOf(cells[column] ?? 'not run', row.cells[column]!);
    rows.set(keyOfRow(row), { ...row, cells });
  }
  return {
    ...{ ...first, shard: { index: 1, count: 1 }, problems, rows: [...rows.values()] },
    trials: all.reduce((sum, { trials }) => sum + trials, 0),
    pairs: all.reduce((sum, { pairs }) => sum + pairs, 0),
    failures: all.flatMap(({ failures }) => failures),
  };
}
