import { blobVersion } from '../stored/blob.ts';
import {
  documentReporter,
  type Reporter,
  type Reproduce,
  runKey,
  type SweepEnd,
  type SweepStart,
} from './reporter.ts';

/** All that reporters are told of a sweep, so that any of them can be told it later. */
export interface Blob {
  readonly is: 'ordeal-blob';
  readonly version: number;
  readonly start: SweepStart;
  readonly end: SweepEnd;
  /** Commands that run again what did not pass, by scenario and seed. */
  readonly reproduce: Readonly<Record<string, string>>;
  /** What the store has of each distinct failure, by its id. */
  readonly store: Readonly<Record<string, Files>>;
}

/** Texts by the names of their files. */
export type Files = Readonly<Record<string, string>>;

/** One shard's part of a whole, for `ordeal report --merge`. */
export function blobReporter(reproduce: Reproduce, storeOf: (id: string) => Files): Reporter {
  return documentReporter((start, { isShard: _, ...end }) => {
    const failed = end.records.filter(({ verdict }) => verdict !== 'pass');
    const blob: Blob = {
      is: 'ordeal-blob',
      version: blobVersion,
      start,
      end,
      reproduce: Object.fromEntries(failed.map((one) => [runKey(one), reproduce(one, true)])),
      store: Object.fromEntries(end.failures.map(({ id }) => [id, storeOf(id)])),
    };
    return `${JSON.stringify(blob)}\n`;
  });
}
