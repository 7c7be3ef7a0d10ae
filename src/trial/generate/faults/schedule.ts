/**
 * Makes the generated faults of a swarm fit together. Faults that are due at the same time form a
 * pattern, and each pattern moves into a wave that has room for it. A fault is left out of the plan
 * if its event cannot occur, or if it would only queue behind others.
 */
import { getOrCreate } from '../../../base/collections.ts';
import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import type { Fault } from '../../faults/registry.ts';
import { castOf } from '../../scenario/machines.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { concernsNodes } from '../../scenario/survives.ts';
import { absentEvents } from './absent-events.ts';
import { admitted, ofWorkingClients } from './capacity.ts';
import { isOutage, limitDowntime } from './downtime.ts';
import { eventsOf, shortestWindowMs } from './fit.ts';
import { cutsLinks, spaceCuts } from './link-cuts.ts';
import { isLongOutage } from './long-outage.ts';
import { fitTriggers, withFailovers } from './triggers.ts';
import { type Wave, wavesOf } from './waves.ts';

type Pattern = readonly Fault[];

/** With fewer nodes, these kinds have no link to cut. */
const leastNodes: Readonly<Record<string, number>> = { split: 2, bridge: 3, 'majority-ring': 3 };
/** Plain faults in this last part of chaos stay there, so that healing also begins in an outage. */
const closingMs = 3_000;
const headStartMs = 1_000;
const echoGapMs = 100;

export function scheduleFaults(faults: readonly Fault[], scenario: Scenario): Fault[] {
  const cast = castOf(scenario);
  const { chaosMs } = scenario.phases;
  const machines = [...cast.topology.nodes, ...cast.topology.clients];
  const absent = absentEvents(scenario, cast);
  const possible = faults.filter(
    (fault) =>
      !eventsOf(fault).some((event) => absent.has(event)) &&
      cast.topology.nodes.length >= (leastNodes[fault.kind] ?? 0),
  );
  const waves = wavesOf(scenario).map((wave) => ({ ...wave, faults: [] as Fault[] }));
  // A long outage may stop all traffic, so it overlaps as few waves as possible.
  const long = possible.filter((fault) => isLongOutage(fault) && !isForActivity(fault, scenario));
  const patterns = patternsOf(possible.filter((fault) => !long.includes(fault)));
  const outside = long.map((fault) => ({
    ...fault,
    atMs: Math.min(waves.at(-1)!.recoveryMs, chaosMs - fault.durationMs),
  }));
  for (const wave of waves) if (outside.some(({ atMs }) => atMs < wave.startMs)) wave.traffic = 0;
  for (const [generatedMs, pattern] of patterns) {
    if (keepsItsTime(pattern, scenario)) {
      outside.push(...pattern);
      continue;
    }
    const position = (generatedMs / chaosMs) * waves.length;
    const own = Math.floor(position);
    const nearestFirst = [...waves.slice(0, own + 1).reverse(), ...waves.slice(own + 1)];
    const roomIn = (one: (typeof waves)[number]): number =>
      admitted(pattern, one, scenario, cast).length;
    const wave =
      nearestFirst.find((one) => roomIn(one) === pattern.length) ??
      nearestFirst.reduce((best, next) => (roomIn(next) > roomIn(best) ? next : best));
    const kept = admitted(pattern, wave, scenario, cast);
    const timed = kept.map((fault) => {
      const [fromMs, toMs] = spanOf(fault, kept, wave, scenario, cast);
      return { ...fault, atMs: Math.floor(fromMs + (position - own) * (toMs - fromMs)) };
    });
    // A machine that is in its long outage can have no further fault.
    const reachable = timed.filter(({ target, atMs }) =>
      outside.every(
        (one) =>
          !isLongOutage(one) ||
          one.target !== target ||
          one.atMs > atMs ||
          !machines.includes(target),
      ),
    );
    wave.faults.push(...fitTriggers(reachable, wave.faults, scenario));
  }
  const moved = waves.flatMap((wave) => {
    const spaced = spaceCuts(wave.faults, wave, scenario, cast);
    return spaceEchoes(withFailovers(limitDowntime(spaced, wave, scenario, cast), scenario));
  });
  return [...moved.filter(({ atMs }) => atMs < chaosMs), ...outside];
}

function patternsOf(faults: readonly Fault[]): ReadonlyMap<number, Pattern> {
  const patterns = new Map<number, Fault[]>();
  for (const fault of faults.toSorted((a, b) => a.atMs - b.atMs))
    getOrCreate(patterns, fault.atMs, () => []).push(fault);
  return patterns;
}

/** An echo that does not wait for a restart would otherwise overlap the fault that it repeats. */
function spaceEchoes(faults: readonly Fault[]): Fault[] {
  const endsMs = new Map<string, number>();
  return faults.map((fault) => {
    const isEcho = fault.target === 'previous target' && fault.needs === 'nothing';
    const atMs = Math.max(fault.atMs, isEcho ? (endsMs.get(fault.kind) ?? 0) : 0);
    endsMs.set(fault.kind, atMs + Math.max(fault.durationMs, shortestWindowMs) + echoGapMs);
    return { ...fault, atMs };
  });
}

/** A group is stopped for an activity, which does not move. */
const isForActivity = (fault: Fault, { activities }: Scenario): boolean =>
  activities.script.some(({ atMs }) => atMs === fault.atMs);

const keepsItsTime = (pattern: Pattern, scenario: Scenario): boolean =>
  pattern.every(
    (fault) =>
      eventsOf(fault).length === 0 &&
      (fault.atMs >= scenario.phases.chaosMs - closingMs || isForActivity(fault, scenario)),
  );

/** The part of the wave in which a fault of the pattern begins. */
function spanOf(
  fault: Fault,
  pattern: Pattern,
  { startMs, outagesMs, recoveryMs }: Wave,
  scenario: Scenario,
  cast: Cast,
): [fromMs: number, toMs: number] {
  const middleMs = (startMs + outagesMs) / 2;
  const outages = pattern.filter((one) => isOutage(one, scenario));
  const stopsNode = outages.includes(fault) && concernsNodes(cast, fault.target);
  const cutsClient = cutsLinks(fault) && !stopsNode && fault.when === undefined;
  if (cutsClient) return [middleMs, outagesMs];
  if (outages.length === 0 || (ofWorkingClients.has(eventsOf(fault)[0] ?? '') && !stopsNode))
    return [startMs, middleMs];
  // The fault budget needs a cluster that still works, and a trigger must precede its event.
  const goesFirst = outages.every(({ when, needs }) => when !== undefined || needs === 'copy');
  return goesFirst || ofWorkingClients.has(fault.when?.event ?? '')
    ? [outagesMs - headStartMs, outagesMs]
    : [outagesMs, (outagesMs + recoveryMs) / 2];
}
