/** What a sweep and its workers exchange, and how the sweep knows that a result is its own. */
import * as z from 'zod';
import { changedOf } from '../read-files.ts';
import { recordSchema } from '../run/record-schema.ts';
import type { NamedRequest, TrialResponse } from '../trial/request.ts';

export const chunkVersion = 3;

/** The fields that a queue carries. None of them makes a worker write a file. */
export const portable = (request: NamedRequest): NamedRequest => {
  const { scenario, name, seed, explores, strict, complete, locates = false, facts = [] } = request;
  return {
    scenario,
    name,
    seed,
    locates,
    facts,
    ...(explores && { explores }),
    ...(strict && { strict }),
    ...(request.runsInFull && { runsInFull: true }),
    ...(complete !== undefined && { complete }),
  };
};

export interface Chunk {
  readonly version: number;
  /** Random, and new each time that a chunk is handed out. It is also the id of the queue's job. */
  readonly id: string;
  /** The digest of Ordeal's own code. */
  readonly ordeal: string;
  /** `code` is the digest of the scenario, its imports and its services. */
  readonly jobs: readonly (NamedRequest & { readonly code: string })[];
}

export type Reply =
  | {
      readonly id: string;
      readonly ordeal: string;
      /** `code` is the digest that the process which ran the trial has computed. */
      readonly results: readonly (TrialResponse & { readonly code: string })[];
    }
  | Rejection;

/** The worker has other code, and ran nothing. */
export interface Rejection {
  readonly worker: string;
  readonly rejected: string;
}

const rejectionSchema = z.object({ worker: z.string(), rejected: z.string() });
const resultsSchema = z.object({
  id: z.string(),
  ordeal: z.string(),
  results: z.array(z.object({ code: z.string(), record: recordSchema })),
});

/** Returns the results only if they are those of this chunk, these seeds and this code. */
export function checkReply(chunk: Chunk, reply: unknown): readonly TrialResponse[] | Rejection {
  const rejection = rejectionSchema.safeParse(reply);
  if (rejection.success) return rejection.data;
  const { data } = resultsSchema.safeParse(reply);
  const isOwn =
    data?.id === chunk.id &&
    data.ordeal === chunk.ordeal &&
    data.results.length === chunk.jobs.length &&
    chunk.jobs.every(({ name, seed, code }, index) => {
      const { record, code: ran } = data.results[index]!;
      return record.scenario === name && record.seed === seed && ran === code;
    });
  if (!isOwn)
    return { worker: 'unknown', rejected: 'its results are not those of this sweep and this code' };
  const { results } = reply as { results: readonly TrialResponse[] };
  const changed = changedOf(results.at(-1)?.reads);
  return changed === undefined
    ? results
    : { worker: 'unknown', rejected: `its ${changed} differs` };
}
