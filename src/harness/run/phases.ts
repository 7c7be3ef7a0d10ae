/** The phases of a trial: set-up, warm-up, chaos, healing, steady state and final audit. */

import { atRisk } from '../../base/mark.ts';
import { msToMicros } from '../../base/time.ts';
import { converges } from '../check/properties.ts';
import { pointSettings } from '../scenario/plan.ts';
import type { PhaseName } from '../trace/record.ts';
import { injectManualFaults } from './manual-faults.ts';
import { healthStepUs, type Trial } from './trial.ts';

/** Throws Inconclusive, or EndedEarly. */
export async function runPhases(trial: Trial): Promise<void> {
  const { running, scenario, world, faults } = trial;
  const begin = (phase: PhaseName): void => {
    trial.phase = phase;
    running.onPhase?.(phase);
    world.tell('', () => ({ is: 'phase', phase }));
  };
  begin('set-up');
  await running.setUp();

  begin('warm-up');
  await running.startLoad();
  const warmUpUs = msToMicros(scenario.phases.warmUpMs) + (running.warmUpDelayUs?.() ?? 0);
  await trial.runUntil(Math.max(world.now, warmUpUs));

  begin('chaos');
  await chaos(trial);

  begin('healing');
  faults.endAll();
  trial.markTime('healingUs');
  // No delay point is active from here on.
  world.points.use([]);
  if (running.whyUnhealthy() !== null) atRisk(converges);
  await trial.awaitHealth('healing', running.onHealing?.());

  begin('calm');
  await running.settle?.();
  if (running.whyUnhealthy() === null) trial.markTime('calmUs');
  await trial.runUntil(world.now + msToMicros(scenario.phases.calmMs));
  await running.drain?.();

  begin('final-reading');
  await running.finish?.();
}

async function chaos(trial: Trial): Promise<void> {
  const { world, faults } = trial;
  trial.markTime('chaosUs');
  world.points.use(pointSettings(trial.plan.points ?? []));
  faults.begin(trial.plan.faults);
  await injectManualFaults(trial);
  const { plan, scenario, times } = trial;
  const ends = plan.faults.map((fault) => fault.atMs + fault.durationMs);
  const chaosMs = plan.phases?.chaosMs ?? scenario.phases.chaosMs;
  const endUs = times.chaosUs + msToMicros(Math.max(chaosMs, ...ends));
  const leastUs = times.chaosUs + msToMicros(chaosMs);
  const { areFaultsOver, isStuck } = trial.running;
  await trial.runUntil(areFaultsOver === undefined ? endUs : leastUs);
  while (isStuck?.() !== true) {
    const plannedUs = world.now - faults.timetable.delayUs;
    if (plannedUs >= endUs || (plannedUs >= leastUs && areFaultsOver?.(plannedUs))) return;
    await trial.runUntil(world.now + Math.min(endUs - plannedUs, healthStepUs));
  }
}
