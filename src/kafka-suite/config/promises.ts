/** What a scenario promises of time, beside what its configuration promises of records. */
import * as z from 'zod';

const hourMs = 3_600_000;

const common = {
  /** `produce`, or the kind of an operation that your processes record. */
  of: z.string().min(1).max(100),
  /** The time bound. */
  withinMs: z.int().min(1).max(hourMs),
};

export const promiseSchema = z.discriminatedUnion('promise', [
  /** While all is well, so many of a hundred are done within the time. */
  z.strictObject({
    /**
     * `latency` applies on a healthy cluster. `availability` limits the time without any completed
     * operation, also during faults.
     */
    promise: z.literal('latency'),
    ...common,
    /** For `latency`: the percentage of operations that must meet the bound. */
    percentile: z.number().min(1).max(100).default(99),
  }),
  /** Whatever hits, somebody gets one done within the time, as long as anybody tries. */
  z.strictObject({ promise: z.literal('availability'), ...common }),
]);

export type TimePromise = z.output<typeof promiseSchema>;
