/** Where the virtual time and the wall time of a trial go. */
import groupChaos from '../scenarios/group-chaos.ts';
import kafkajsChaos from '../scenarios/kafkajs-chaos.ts';
import reference from '../scenarios/reference.ts';
import { execute } from '../src/harness/run/execute.ts';
import { Trial } from '../src/harness/run/trial.ts';
import type { Scenario } from '../src/trial/scenario/scenario.ts';
import { kafka } from '../src/trial/system.ts';
import type { BenchRow } from './row.ts';

type Spans = Map<string, { virtualUs: number; wallMs: number }>;

export async function benchPhases(seeds: number): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const scenario of [reference, groupChaos, kafkajsChaos]) {
    const spans: Spans = new Map();
    for (let seed = 0; seed <= seeds; seed++)
      await measure(scenario, seed, seed > 0 ? spans : new Map());
    for (const [phase, { virtualUs, wallMs }] of spans) {
      const unit = `ms for ${(virtualUs / seeds / 1e6).toFixed(1)} virtual s`;
      rows.push({ name: `${scenario.name}, ${phase}`, value: wallMs / seeds, unit });
    }
  }
  return rows;
}

/** Set-up includes the plan, and the last phase includes the checks of the history. */
async function measure(scenario: Scenario, seed: number, spans: Spans): Promise<void> {
  let current = { phase: 'set-up', atUs: 0, atMs: performance.now() };
  const trial = new Trial(kafka, scenario, String(seed));
  const begin = (phase: string): void => {
    const next = { phase, atUs: trial.world.now, atMs: performance.now() };
    const span = spans.get(current.phase) ?? { virtualUs: 0, wallMs: 0 };
    span.virtualUs += next.atUs - current.atUs;
    span.wallMs += next.atMs - current.atMs;
    spans.set(current.phase, span);
    current = next;
  };
  const onPhase = trial.running.onPhase!.bind(trial.running);
  trial.running.onPhase = (phase) => {
    begin(phase);
    onPhase(phase);
  };
  await execute(trial);
  begin('');
}
