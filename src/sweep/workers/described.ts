/** What the parent process learns about a scenario without loading it. */

import { createHash } from 'node:crypto';
import { isFaultKind } from '../../harness/faults/kind.ts';
import { recordsOfFile } from '../../kafka-services/load/file.ts';
import { missingServer } from '../../processes/lock-step/find-program.ts';
import { hasImages, instancesOf, servicesIn } from '../../services/context/machines.ts';
import { hasCluster } from '../../trial/scenario/no-cluster.ts';
import { scenarioDigest } from '../code-digest.ts';
import { inFile, loadScenario, summaryOf } from '../scenarios.ts';
import type { AnyScenario } from '../systems.ts';
import { checkTrial, isKafka, isRealTime, ownSeedOf } from '../systems.ts';

export interface DescribedScenario {
  /** The name or path that the user gave. */
  readonly asked: string;
  readonly file: string;
  readonly name: string;
  /** What happens in it, in a sentence. */
  readonly summary: string;
  /** Of a regression the seed under which it failed; null for others. */
  readonly seed: string | null;
  readonly isKafka: boolean;
  /** Set if the scenario has `cluster: false`. */
  readonly cluster?: false;
  /** The instances of its services and dependencies. */
  readonly machines: readonly string[];
  /** Set if it asks for real time. */
  readonly realTime?: true;
  readonly hasImages?: boolean;
  /** Set if the program of a real server is not installed. */
  readonly missingServer?: string;
  /** Set if it has `swarm`: its subject is the broker itself. */
  readonly swarm?: true;
  /** Processes, kinds of fault or checkers of its own: no plan can hold them. */
  readonly bringsCode: boolean;
  /** Of all but its faults: another one where somebody changes any of it. */
  readonly configuration: string;
  /** A digest of what it sends, and for how long. */
  readonly load: string;
  readonly hasServices: boolean;
  /** A digest of its field `faults`. */
  readonly faults: string;
  /** A digest of the scenario, its imports and its services, as this worker has loaded them. */
  readonly code: string;
  /** The properties of `breaks` and `mayBreak`. */
  readonly allowed: readonly string[];
  /** What it breaks by design; null for others. */
  readonly breaks: string | null;
}

/**
 * Throws a UsageError for a scenario that cannot be loaded, or asks for what cannot be. Calls
 * `onImages` before it opens the scenario's images.
 */
export async function describeScenario(
  asked: string,
  onImages = (): unknown => null,
): Promise<DescribedScenario> {
  const { file, scenario } = await loadScenario(asked);
  if (isKafka(scenario) && hasImages(scenario)) onImages();
  await inFile(file, async () => checkTrial(scenario, '0'));
  const seed = ownSeedOf(scenario);
  const { name, breaks = null } = scenario;
  const summary = summaryOf(scenario);
  const configuration = configurationOf(scenario);
  const allowed = [...scenario.mayBreak, ...(breaks === null ? [] : [breaks])];
  const about = { asked, file, name, summary, seed, breaks, allowed, configuration };
  const missing = isKafka(scenario) && missingServer(scenario);
  return {
    ...about,
    ...(missing && { missingServer: missing }),
    isKafka: isKafka(scenario) && hasCluster(scenario),
    ...(isKafka(scenario) && !hasCluster(scenario) && { cluster: false }),
    ...(isKafka(scenario) && scenario.swarm && { swarm: true }),
    faults: digestOf(scenario.faults),
    load: loadOf(scenario),
    hasServices: isKafka(scenario) && Object.keys(servicesIn(scenario)).length > 0,
    ...(isKafka(scenario) && hasImages(scenario) && { hasImages: true }),
    ...(isRealTime(scenario) && { realTime: true }),
    machines: isKafka(scenario) ? [...instancesOf(scenario).values()].flat() : [],
    bringsCode: bringsCode(scenario),
    code: scenarioDigest(file, scenario),
  };
}

function configurationOf(scenario: AnyScenario): string {
  const own = isKafka(scenario)
    ? [scenario.cluster, scenario.topics, scenario.workload]
    : [scenario.config];
  return digestOf([...own, scenario.phases, scenario.network]);
}

/** A function counts by its source text, and a file by its records. */
function loadOf(scenario: AnyScenario): string {
  if (!isKafka(scenario)) return digestOf(scenario.phases);
  const { load, phases, workload } = scenario;
  const sent = load.map(({ file, guessed: _, ...fields }) => [
    Object.entries(fields).map(([name, one]) => [name, typeof one === 'function' ? `${one}` : one]),
    file && recordsOfFile(file),
  ]);
  return digestOf([sent, phases, workload.producers, workload.recordsPerSecond, workload.script]);
}

/** A custom fault kind counts by its name. */
function digestOf(value: unknown): string {
  const text = JSON.stringify(value, (_, one) => (isFaultKind(one) ? one.name : one));
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

function bringsCode(scenario: AnyScenario): boolean {
  if (!isKafka(scenario)) return true;
  const { machines, load, faults, checks } = scenario;
  const own = [Object.keys(machines), load, faults.kinds, ...Object.values(checks)];
  return own.some(({ length }) => length > 0);
}
