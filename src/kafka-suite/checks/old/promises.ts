/** Properties of time, owed where a scenario promises them. */
import { property } from '../../../harness/check/property.ts';

export const latencyPromised = property({
  name: 'latency-promised',
  sentence: "on a healthy cluster, operations exceeded the scenario's latency bound",
  risk: 'the scenario sets a latency bound',
  pledge: 'always',
  say: (c: { of: string; percentile: number; withinMs: number; tookMs: number; count: number }) =>
    `${c.percentile} % of ${c.count} operations (${c.of}) took up to ${c.tookMs} ms; the ` +
    `bound is ${c.withinMs} ms`,
});

export const availabilityPromised = property({
  name: 'availability-promised',
  sentence: "no operation completed for longer than the scenario's availability bound",
  risk: 'the scenario sets an availability bound',
  pledge: 'always',
  say: (c: { of: string; withinMs: number; silentMs: number }) =>
    `no operation (${c.of}) completed for ${c.silentMs} ms although some were pending; the ` +
    `bound is ${c.withinMs} ms`,
});
