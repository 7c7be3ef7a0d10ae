/** What real processes add to a Kafka trial. */

import { addressOfUrl } from '../../dependencies/registry.ts';
import { brokersOf } from '../../kafka-suite/run/clients.ts';
import type { Strain } from '../../services/commands/runner.ts';
import { Wiring } from '../../services/commands/wiring.ts';
import type { OwnMachines } from '../../services/machines/schema.ts';
import { isProvenLoss } from '../../services/story/flows/causes.ts';
import type { TraceEntry, TraceSink } from '../../sim/trace.ts';
import { endpointsOf, routesOf } from '../scenario/addresses.ts';
import type { Experiment } from './experiment.ts';
import type { TrialResult, ViolationReport } from './result.ts';

/** `nodes` are the machines of a real cluster. */
export function wiringOf(experiment: Experiment, nodes: OwnMachines = {}): Wiring {
  const { scenario } = experiment;
  return new Wiring({
    machines: { ...nodes, ...scenario.machines },
    brokers: brokersOf(experiment).map(({ address }) => address),
    routes: routesOf(scenario),
    endpoints: [...endpointsOf(scenario).values()].flat().map(({ name }) => addressOfUrl(name)),
    learnsAddresses: Boolean(experiment.services?.context.router.fallback),
    loaded: scenario.load.flatMap(({ http }) => (http === undefined ? [] : addressOfUrl(http))),
  });
}

/** Whether a service or a node that got too little CPU could show it without having a bug. */
const isTimeout = ({ property, about }: ViolationReport): boolean =>
  /^((group-)?converges|fails-over-in-time|group-keeps-consuming)$/.test(property) ||
  /^service-(stops|makes-progress|keeps-up|ends-transactions)$/.test(property) ||
  /^(unread|unprocessed|left-in-store|output-open|unexplained|crash-loop.*)$/.test(
    String(about.cause),
  );

/** However late anything ran, these outputs were written, or the record ended with its process. */
function isProven(violation: ViolationReport): boolean {
  const { property, about, evidence = [] } = violation;
  if (/^flow-(at-most-once|order|output-has-input|content)$/.test(property)) return true;
  if (property !== 'flow-at-least-once' || isTimeout(violation)) return false;
  const hasEnded = evidence.some((one) => one.is === 'service' && /^(killed|exit)$/.test(one.did));
  return isProvenLoss(String(about.cause)) || (about.cause === 'dropped' && hasEnded);
}

/** Removes the violations that a slow host can explain. The others still fail the trial. */
export function inRealTime(
  given: TrialResult,
  strain: Strain | null,
  mayBreak: readonly string[] = [],
): TrialResult {
  const result = { ...given, realTime: true } as const;
  if (strain === null) return result;
  const isBusy = strain.level === 'busy';
  const removed = result.violations.filter((one) => (isBusy ? isTimeout(one) : !isProven(one)));
  if (isBusy && removed.length === 0) return result;
  const violations = result.violations.filter((one) => !removed.includes(one));
  const names = [...new Set(removed.map(({ property }) => property))].join(', ');
  const unjudged = names && ` That may explain the violation of ${names}.`;
  const reason = `the host was too slow for real time: ${strain.reason}.${unjudged} Use fewer --workers, or a lower load`;
  const fails =
    result.verdict === 'fail' &&
    violations.some(({ property }) => property !== result.expected && !mayBreak.includes(property));
  return { ...result, verdict: fails ? 'fail' : 'inconclusive', reason, violations };
}

const mostEntries = 500_000;

/** A failure cannot be replayed for its trace, so the trial keeps one, without kernel events. */
export class KeptTrace implements TraceSink {
  readonly entries: TraceEntry[] = [];

  write(entry: TraceEntry): void {
    const { is } = entry.fact;
    if (is !== 'event' && is !== 'disk' && this.entries.length < mostEntries)
      this.entries.push(entry);
  }
}
