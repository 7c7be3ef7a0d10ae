/** Finds the settings that prevent a breach, by running the fault's trials again with them. */
import { nodeSettings } from '../kafka-suite/config/settings.ts';
import { UsageError } from '../sweep/exit.ts';
import type { AuditedFault } from './faults.ts';
import type { Guarantee, Subject } from './guarantees.ts';
import type { Remedy } from './report/result.ts';
import type { Runner } from './runner.ts';
import type { Model } from './settings/model.ts';
import type { Situation } from './situations.ts';
import { type Evidence, evidenceOf, jobOf, type PlannedTrial, planTrials } from './trials.ts';

/** Settings that go together, as `--set` takes them. */
type Change = readonly string[];

export interface Search {
  readonly runner: Runner;
  readonly rounds: number;
  /** The user's configuration with these `--set` flags added. Throws a UsageError. */
  modelWith(settings: readonly string[]): Model;
}

/** The changes that may help, the cheapest first. Each is listed only if it changes something. */
function changesFor(model: Model, { id, subject }: Guarantee): Change[] {
  const { cluster, topics, workload } = model.configuration;
  const { topicDefaults: defaults, offsetsTopicReplicationFactor } = nodeSettings(cluster.settings);
  const { configs, replicationFactor } = topics[0]!;
  const minIsr = Number(configs['min.insync.replicas'] ?? defaults.minInsyncReplicas);
  const unclean = 'unclean.leader.election.enable';
  const isUnclean = configs[unclean] === 'true' || defaults.uncleanLeaderElectionEnable;
  const brokers = cluster.brokers < 3 ? ['brokers=3'] : [];
  const flush = [
    'log.flush.interval.messages=1',
    ...('flush.messages' in configs ? ['flush.messages=1'] : []),
  ];
  const isFlushed = defaults.flushMessages === 1 && (configs['flush.messages'] ?? '1') === '1';
  const when = (isNeeded: boolean, ...change: string[]): Change[] => (isNeeded ? [change] : []);
  const acks = when(workload.acks !== 'all', 'acks=all');
  const replicas = when(replicationFactor < 3, 'replication.factor=3', ...brokers);
  const offsets = when(
    offsetsTopicReplicationFactor < 3,
    'offsets.topic.replication.factor=3',
    ...brokers,
  );
  const racks = when(cluster.racks.length < 3, 'racks=3', ...brokers);
  const durable = [
    ...when(isUnclean, `${unclean}=false`),
    ...when(Math.min(minIsr, defaults.minInsyncReplicas) < 2, 'min.insync.replicas=2'),
    ...racks,
    ...when(!isFlushed, ...flush),
  ];
  if (id === 'order' || id === 'no-duplicates') return idempotence(model);
  const { commits, autoOffsetReset } = workload.groups![0]!;
  const changes: Record<Subject, Change[]> = {
    records: [...acks, ...replicas, ...durable],
    offsets: [...offsets, ...durable],
    processing: [
      ...when(commits === 'before', 'enable.auto.offset.store=false'),
      ...when(autoOffsetReset !== 'earliest', 'auto.offset.reset=earliest'),
      ...[...replicas, ...offsets, ...durable],
    ],
    availability: [...replicas, ...when(minIsr > 2, 'min.insync.replicas=2'), ...racks],
  };
  return changes[subject];
}

function idempotence({ configuration: { workload }, given }: Model): Change[] {
  if (workload.idempotent) return [];
  const inFlight = 'max.in.flight.requests.per.connection';
  const tooMany = (given.value<number>('producer', inFlight) ?? 5) > 5;
  const acks = workload.acks === 'all' ? [] : ['acks=all'];
  return [['enable.idempotence=true', ...acks, ...(tooMany ? [`${inFlight}=5`] : [])]];
}

/** A trial of the audited configuration, and what it showed about the guarantee. */
export interface Tested {
  readonly trial: PlannedTrial;
  readonly evidence: Evidence;
}

/** They put replicas on other machines, where the same fault can do new harm. */
const movesReplicas = (setting: string): boolean =>
  /^(brokers|racks|(offsets\.topic\.)?replication\.factor)=/.test(setting);

/**
 * The trials that test `settings`, with those that broke the guarantee first. A trial in which it
 * held is not repeated with settings that only add safety to the same replicas.
 */
export function trialsToVerify(
  planned: readonly PlannedTrial[],
  before: readonly Tested[],
  { subject }: Guarantee,
  settings: readonly string[],
): PlannedTrial[] {
  const evidenceIn = ({ situation, plan }: PlannedTrial): Evidence | undefined =>
    before.find(({ trial }) => trial.situation === situation && trial.plan.seed === plan.seed)
      ?.evidence;
  const isMoved = settings.some(movesReplicas);
  const isOpen = (one: PlannedTrial): boolean =>
    one.situation.subjects.includes(subject) && (isMoved || evidenceIn(one) !== 'held');
  const broken = planned.filter((one) => evidenceIn(one) === 'breaks');
  return [...new Set([...broken, ...planned.filter(isOpen)])];
}

/** A set of changes from which none can be left out; null if even all of them together fail. */
export async function findRemedy(
  search: Search,
  guarantee: Guarantee,
  fault: AuditedFault,
  before: readonly Tested[],
): Promise<Remedy | null> {
  /** The situations that refuted earlier changes. The last is the likeliest to refute the next. */
  const refuting: Situation[] = [];
  const rankOf = ({ situation }: PlannedTrial): number => refuting.lastIndexOf(situation);
  const verify = async (changes: readonly Change[]): Promise<Remedy | null> => {
    const settings = [...new Set(changes.flat())];
    const model = validModel(search, settings);
    if (model === null) return null;
    const planned = planTrials(model, fault, search.rounds);
    const trials = trialsToVerify(planned, before, guarantee, settings);
    let heldIn = 0;
    for (const trial of new Set([
      ...trials.toSorted((a, b) => rankOf(b) - rankOf(a)),
      ...planned,
    ])) {
      // The other trials run only as long as there is no evidence.
      if (heldIn > 0 && !trials.includes(trial)) break;
      const evidence = evidenceOf(trial, (await search.runner.run(jobOf(trial))).record, guarantee);
      if (evidence === 'breaks') {
        refuting.push(trial.situation);
        return null;
      }
      if (evidence === 'held') heldIn++;
    }
    return heldIn > 0 ? { settings, heldIn } : null;
  };
  let changes = changesFor(search.modelWith([]), guarantee);
  let best: Remedy | null = null;
  // The fewest of the cheapest changes that suffice, then without those that are not needed.
  for (let count = 1; count <= changes.length && best === null; count++) {
    best = await verify(changes.slice(0, count));
    if (best !== null) changes = changes.slice(0, count);
  }
  for (const change of best === null ? [] : changes.slice(0, -1).toReversed()) {
    const fewer = changes.filter((one) => one !== change);
    const remedy = await verify(fewer);
    if (remedy !== null) [best, changes] = [remedy, fewer];
  }
  return best;
}

function validModel(search: Search, settings: readonly string[]): Model | null {
  try {
    return search.modelWith(settings);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}
