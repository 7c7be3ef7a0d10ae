/**
 * What can be asked of a live cluster from outside, one object each: over HTTP by `serve
 * --control`, over the channel to its process by `cluster()`. The description served is made from
 * these.
 */

import * as z from 'zod';
import { explain } from '../../harness/scenario/input-error.ts';
import { planVersion, upgradedPlan } from '../../stored/plan.ts';
import { brokerName, conditionSchema } from '../condition.ts';
import { liveFaultSchema, simulationOnly } from '../faults/registry.ts';
import { reportSchema } from '../injections.ts';
import type { LiveCluster } from '../live-cluster.ts';
import { mostNodeId } from '../settings/identity-settings.ts';
import { stateSchema } from '../state.ts';

export interface Operation<In extends z.ZodType = z.ZodType, Out extends z.ZodType = z.ZodType> {
  readonly method: 'GET' | 'POST' | 'DELETE';
  /** `{id}` takes the field `id` of the input. */
  readonly path: string;
  readonly does: string;
  readonly input: In;
  readonly output: Out;
  run(input: z.output<In>, cluster: LiveCluster): z.input<Out> | Promise<z.input<Out>>;
}

const operation = <In extends z.ZodType, Out extends z.ZodType>(
  one: Operation<In, Out>,
): Operation<In, Out> => one;

const nothing = z.strictObject({});
const changeTimeoutMs = z.int().min(1).max(600_000).default(120_000);
const reports = z.array(reportSchema);

export const operations = {
  state: operation({
    method: 'GET',
    path: '/state',
    does: 'Returns the brokers, partition leaders, ISRs, groups and coordinators',
    input: nothing,
    output: stateSchema,
    run: (_, cluster) => cluster.state(),
  }),
  waitFor: operation({
    method: 'POST',
    path: '/wait',
    does: 'Waits until the condition `until` holds and returns the state. Responds with 408 after `timeoutMs`',
    input: z.strictObject({
      until: conditionSchema,
      timeoutMs: z.int().min(0).max(600_000).default(30_000),
    }),
    output: stateSchema,
    run: ({ until, timeoutMs }, cluster) => cluster.waitFor(until, timeoutMs),
  }),
  inject: operation({
    method: 'POST',
    path: '/faults',
    does: 'Injects a fault now. It lasts for `durationMs`, or until it is ended',
    input: liveFaultSchema,
    output: reportSchema,
    run: (fault, cluster) => cluster.injections.inject(fault),
  }),
  faults: operation({
    method: 'GET',
    path: '/faults',
    does: 'Lists all faults, including ended ones, with their effects',
    input: nothing,
    output: reports,
    run: (_, cluster) => cluster.injections.reports(),
  }),
  end: operation({
    method: 'DELETE',
    path: '/faults/{id}',
    does: 'Ends a fault and returns its effect',
    input: z.strictObject({ id: z.coerce.number().int().min(1) }),
    output: reportSchema,
    run({ id }, cluster) {
      const report = cluster.injections.end(id);
      if (report === null) throw new RangeError(`there is no fault ${id}`);
      return report;
    },
  }),
  endAll: operation({
    method: 'DELETE',
    path: '/faults',
    does: 'Ends all active faults and cancels the scheduled ones',
    input: nothing,
    output: reports,
    run: (_, cluster) => cluster.injections.endAll(),
  }),
  play: operation({
    method: 'POST',
    path: '/plans',
    does: "Schedules the faults of a plan, such as one saved from a trial. Each is injected `atMs` from now, or when its trigger fires. The plan's workload is ignored",
    input: z.preprocess(
      upgradedPlan,
      z.looseObject({
        version: z
          .int()
          .max(planVersion, 'this plan has a newer format: upgrade Ordeal')
          .optional(),
        faults: z.array(liveFaultSchema).min(1).max(10_000),
      }),
    ),
    output: reports,
    run: ({ faults }, cluster) => cluster.injections.play(faults),
  }),
  addBroker: operation({
    method: 'POST',
    path: '/brokers',
    does: 'Starts a broker with the next id, or with `id`, and moves its share of the replicas to it unless `rebalance` is false. Returns the state when that is done',
    input: z.strictObject({
      id: z.int().min(0).max(mostNodeId).optional(),
      rebalance: z.boolean().default(true),
      timeoutMs: changeTimeoutMs,
    }),
    output: stateSchema,
    async run({ id, rebalance, timeoutMs }, cluster) {
      await cluster.membership.add(id, rebalance, timeoutMs);
      return cluster.state();
    },
  }),
  removeBroker: operation({
    method: 'DELETE',
    path: '/brokers/{name}',
    does: 'Moves all replicas off a broker, stops it and unregisters it. A voter keeps running as a controller. Returns the state when that is done',
    input: z.strictObject({ name: brokerName, timeoutMs: changeTimeoutMs }),
    output: stateSchema,
    async run({ name, timeoutMs }, cluster) {
      await cluster.membership.remove(Number(name.slice(1)), timeoutMs);
      return cluster.state();
    },
  }),
} as const;

export type OperationName = keyof typeof operations;

/** The input was not understood; the message names each wrong field. */
export class WrongInput extends Error {
  override readonly name = 'WrongInput';
}

/** Throws a WrongInput, a RangeError for what cannot be just now, or a NotInTime. */
export async function perform(
  name: OperationName,
  given: unknown,
  cluster: LiveCluster,
): Promise<unknown> {
  const { input, run } = operations[name] as Operation;
  const parsed = input.safeParse(given);
  if (!parsed.success) throw new WrongInput(explained(parsed.error, given));
  return run(parsed.data, cluster);
}

function explained(error: z.ZodError, given: unknown): string {
  const faults = (given as { faults?: unknown } | null)?.faults;
  for (const fault of Array.isArray(faults) ? faults : [given]) {
    const refusal = simulationOnly((fault as { kind?: unknown } | null)?.kind);
    if (refusal !== null) return refusal;
  }
  return explain(error, given);
}
