/** Runs a plan of `swarm` and records what it reaches. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import swarm from '../../scenarios/swarm.ts';
import type { RpcEvent } from '../../src/kafka/rpc/tap.ts';
import { runTrial } from '../../src/sweep/trial/steps.ts';
import { Coverage } from '../../src/trial/coverage/coverage.ts';
import type { TrialResult } from '../../src/trial/run/result.ts';
import type { Plan } from '../../src/trial/scenario/plan.ts';

export interface Measurement {
  readonly plan: Plan;
  readonly result: TrialResult;
  /** Counts of a hunt's features, and of those like `kind crash`, `activity seek`, `api Fetch`. */
  readonly features: Readonly<Record<string, number>>;
  readonly cpuMs: number;
}

class ApiCoverage extends Coverage {
  override rpc(event: RpcEvent): void {
    super.rpc(event);
    if (event.step === 'answered') this.add('api', event.api);
  }
}

/** A fault counts if it took effect, an activity if it succeeded, an API if it got a response. */
export async function measure(plan: Plan): Promise<Measurement> {
  const before = process.cpuUsage();
  const coverage = new ApiCoverage();
  const { result, history } = await runTrial(swarm, plan.seed, { plan, coverage });
  for (const { kind, outcome } of history.operations.all)
    if (outcome === 'ok') coverage.add('activity', kind);
  const features = Object.fromEntries(coverage.features);
  for (const [sort, name, count] of coverage.reached)
    if (['kind', 'activity', 'api'].includes(sort)) features[`${sort} ${name}`] = count;
  const { user, system } = process.cpuUsage(before);
  return { plan, result, features, cpuMs: Math.round((user + system) / 1000) };
}

/** Like `measure`, but reuses the measurement of the same plan from `folder`. */
export async function measureOnce(plan: Plan, folder: string): Promise<Measurement> {
  const hash = createHash('sha256').update(JSON.stringify(plan)).digest('hex');
  const path = join(folder, `${plan.seed}-${hash.slice(0, 12)}.json`);
  if (existsSync(path)) return JSON.parse(readFileSync(path, 'utf8')) as Measurement;
  const measurement = await measure(plan);
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${path}.partial`, JSON.stringify(measurement));
  renameSync(`${path}.partial`, path);
  return measurement;
}
