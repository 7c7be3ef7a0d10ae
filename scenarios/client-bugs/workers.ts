/** Members of a group that work while brokers fail, and what their consumer owes each of them. */
import { property, type ScenarioInput } from 'ordeal';
import { type Checker, reportEvidence } from 'ordeal/checkers';

const promise = (name: string, sentence: string) =>
  property({ name, sentence, say: ({ by }: { by: string }) => `that of ${by} did` });

const promises = {
  own: promise('commits-its-own', 'a consumer committed a partition that it did not have any more'),
  progress: promise(
    'keeps-its-progress',
    'a consumer that kept a partition handed out again what was done',
  ),
  order: promise('goes-on-in-order', 'a consumer passed over records that were still there'),
  stop: promise('stays-stopped', 'a consumer handed out a record after it had been stopped'),
  patience: promise('tries-again', 'a consumer ended for good by a fault that passed'),
  back: promise(
    'comes-back',
    'long after all was whole again a consumer neither read nor had said that it ends',
  ),
};

type Told = Parameters<typeof reportEvidence>[0];
type Broken = readonly [promise: keyof typeof promises, before: Told | undefined, now: Told];

/** Of one machine. */
function* brokenIn(reports: readonly Told[]): Generator<Broken> {
  const last = new Map<string, Told>();
  for (const now of reports) {
    const { kind, facts } = now;
    if (kind === 'runs') last.clear();
    const [joined, stopped] = [last.get('joined'), last.get('stopped')];
    const key = kind === 'read' ? `read ${facts.partition}` : kind;
    const before = last.get(key);
    last.set(key, now);
    const owned = joined?.facts.partitions as unknown[] | undefined;
    if (kind === 'committed' && owned?.includes(facts.partition) === false)
      yield ['own', joined, now];
    if (kind === 'crashed' && facts.restart === false) yield ['patience', joined, now];
    if (kind === 'joined') {
      const gone = owned?.filter((one) => !(facts.partitions as unknown[]).includes(one)) ?? [];
      for (const partition of gone) last.delete(`read ${partition}`);
    }
    if (kind !== 'read') continue;
    if (stopped !== undefined) yield ['stop', stopped, now];
    if (before !== undefined && Number(facts.offset) <= Number(before.facts.offset))
      yield ['progress', before, now];
  }
}

type Case = Parameters<Checker>[0];

/** What is deleted nobody can read; what follows it somebody must. */
function* passedOver({ history, deletedBelow }: Case): Generator<Broken> {
  const furthest = new Map<unknown, Told>();
  for (const now of history.processes.reports) {
    if (now.kind !== 'read') continue;
    const { offset, partition } = now.facts as { offset: number; partition: number };
    const before = furthest.get(partition);
    const next = before === undefined ? offset : Number(before.facts.offset) + 1;
    if (offset > Math.max(next, deletedBelow(`orders-${partition}`))) yield ['order', before, now];
    if (offset >= next) furthest.set(partition, now);
  }
}

const calmMs = 25_000;

function* allBroken(given: Case): Generator<Broken> {
  const { processes, sends } = given.history;
  const lateUs = (sends.at(-1)?.invokedUs ?? 0) - calmMs * 500;
  yield* passedOver(given);
  for (const machine of new Set(processes.reports.map(({ by }) => by))) {
    const own = processes.reports.filter(({ by }) => by === machine);
    yield* brokenIn(own);
    const last = own.at(-1)!;
    if (last.atUs < lateUs && last.facts.restart !== false) yield ['back', undefined, last];
  }
}

const checkWorkers: Checker = (given, report) => {
  for (const [name, before, now] of allBroken(given)) {
    const evidence = [reportEvidence(now), ...(before ? [reportEvidence(before)] : [])] as const;
    report(promises[name], { about: { by: now.by }, atUs: now.atUs, partition: null, evidence });
  }
};

/** `HABIT` as `worker.mjs` has it. */
export const workersOf = (HABIT: string) =>
  ({
    name: `kafkajs-${HABIT}`,
    description: 'Two members of a group work while they and the brokers fail.',
    cluster: { settings: { offsetsTopicNumPartitions: 1 } },
    topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
    workload: { producers: 1, consumers: 0, recordsPerSecond: 10 },
    machines: {
      worker: { entry: new URL('./worker.mjs', import.meta.url), env: { HABIT }, count: 2 },
    },
    phases: { chaosMs: 25_000, calmMs },
    faults: {
      random: {
        everyMs: 2_500,
        kinds: ['crash', 'pause', 'isolate', 'restart', 'lost-response', 'one-way-partition'],
        durationMs: [200, 14_000],
        targets: ['worker1', 'worker2', 'leader of orders-0', 'controller', 'all brokers'],
      },
    },
    // It breaks whatever the habit is, and would hide what comes of that.
    mayBreak: HABIT === 'plain' ? [] : ['keeps-its-progress'],
    checks: { properties: Object.values(promises), checkers: [checkWorkers] },
  }) satisfies ScenarioInput;
