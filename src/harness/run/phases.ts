/** The phases of a trial: set-up, warm-up, chaos, healing, steady state and final audit. */

import type { Micros } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { converges } from '../check/properties.ts';
import { pointSettings } from '../scenario/plan.ts';
import type { PhaseName } from '../trace/record.ts';
import { injectManualFaults } from './manual-faults.ts';
import { healthStepUs, type Trial } from './trial.ts';

/** The shortest time between two calls of `earlyEnd.isDue`. */
const leastLookUs = secondsToMicros(1);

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
  const { areFaultsOver, isStuck, earlyEnd } = trial.running;
  let lookUs = earlyEnd === undefined ? Infinity : Math.max(world.now, times.chaosUs + leastLookUs);
  /** Returns false if chaos is to end before `untilUs`. */
  const reaches = async (untilUs: Micros): Promise<boolean> => {
    while (lookUs <= untilUs) {
      await world.withPauses(untilUs, () => trial.runUntil(lookUs));
      const lastedUs = lookUs - times.chaosUs;
      if (earlyEnd!.isDue(lastedUs)) return false;
      // A look reads every record, so its interval grows with the trial.
      lookUs += leastLookUs * Math.ceil(lastedUs / leastLookUs / 20);
    }
    await trial.runUntil(untilUs);
    return true;
  };
  if (!(await reaches(areFaultsOver === undefined ? endUs : leastUs))) return;
  while (isStuck?.() !== true) {
    const plannedUs = world.now - faults.timetable.delayUs;
    if (plannedUs >= endUs || (plannedUs >= leastUs && areFaultsOver?.(plannedUs))) return;
    if (!(await reaches(world.now + Math.min(endUs - plannedUs, healthStepUs)))) return;
  }
}
