/**
 * Generates the service mix: the faults that a service meets in production. Its processes crash,
 * freeze, lose the network and are redeployed, often just after one of their own requests. The
 * brokers fail one at a time, and in ways that destroy no data.
 */

import { drawOne } from '../../base/draw.ts';
import type { RandomStream } from '../../host/random.ts';
import { serversOf } from '../config/addresses.ts';
import type { Scenario } from '../config/scenario.ts';
import { type Fault, type FaultInput, faultSchema } from '../faults/registry.ts';
import type { Cast } from '../faults/targets/target.ts';

interface Choices {
  readonly random: RandomStream;
  readonly atMs: number;
  /** One instance of a service. */
  readonly machine: string;
  /** Whether the load sends requests to that instance. */
  readonly isServer: boolean;
  /** The leader of one partition. */
  readonly leader: string;
  between(least: number, most: number): number;
}

type Pattern = (choices: Choices) => FaultInput[];

const eventsOfConsumer = ['fetch-answered', 'produce-answered', 'commit-answered'] as const;
const eventsOfServer = [
  'http-response',
  'http-response',
  'http-response',
  ...eventsOfConsumer,
] as const;

/** A moment between two effects of the service. Such windows are milliseconds long. */
function afterRequest({ random, machine, isServer, between }: Choices) {
  const seen = drawOne(isServer ? eventsOfServer : eventsOfConsumer, random);
  const afterMs = between(0, drawOne([0, 0, 0, 5, 25, 100], random));
  return { seen, of: machine, nth: between(1, 20), afterMs };
}

const crashAfterRequest: Pattern = (c) => [
  { kind: 'crash', target: c.machine, when: afterRequest(c), durationMs: c.between(100, 3_000) },
];

const onServices: readonly Pattern[] = [
  (c) => [{ kind: 'crash', target: c.machine, durationMs: c.between(100, 10_000) }],
  (c) => [
    {
      kind: 'restart',
      target: c.machine,
      when: afterRequest(c),
      durationMs: c.between(100, 5_000),
    },
  ],
  (c) => {
    // Up to beyond the session timeouts of common clients, which are 10 to 45 s.
    const durationMs = c.between(1_000, drawOne([5_000, 15_000, 50_000], c.random));
    return [{ kind: 'pause', target: c.machine, when: afterRequest(c), durationMs }];
  },
  (c) => [{ kind: 'isolate', target: c.machine, durationMs: c.between(1_000, 15_000) }],
];

const healthy = { needs: 'whole' } as const;

/**
 * Clients still reach it, for longer than the 9 s after which another leader is elected. No other
 * fault of the mix tells `acks=1` from `acks=all`, so every seed that aims at brokers has it.
 */
const isolateLeader: Pattern = (c) => [
  { kind: 'isolate', target: c.leader, durationMs: c.between(11_000, 16_000), ...healthy },
];

const onBrokers: readonly Pattern[] = [
  (c) => [{ kind: 'crash', target: c.leader, durationMs: c.between(1_000, 15_000), ...healthy }],
  (c) => [{ kind: 'restart', target: c.leader, durationMs: c.between(1_000, 8_000), ...healthy }],
  (c) => {
    const [api, answers] = [
      drawOne(['Produce', 'Produce', 'OffsetCommit'], c.random),
      c.between(1, 4),
    ];
    return [{ kind: 'lost-answer', target: c.leader, api, answers, durationMs: 5_000, ...healthy }];
  },
];

/** The service dies while its requests wait for a broker. */
const crashWhileWaiting: Pattern = (c) => [
  {
    kind: drawOne(['pause', 'crash'] as const, c.random),
    target: c.leader,
    durationMs: 3_000,
    ...healthy,
  },
  { kind: 'crash', target: c.machine, atMs: c.atMs + c.between(500, 2_500), durationMs: 1_000 },
];

const onDependency = (target: string): Pattern[] => [
  (c) => [{ kind: 'lost-answer', target, answers: c.between(1, 4), durationMs: 5_000 }],
  (c) => [{ kind: 'pause', target, durationMs: c.between(500, 8_000) }],
  (c) => [{ kind: 'isolate', target, durationMs: c.between(500, 8_000) }],
];

/** Not for Redis: it keeps its data in memory, so even a correct service would lose data. */
const onDurable = (target: string): Pattern[] =>
  (['crash', 'power-loss', 'restart'] as const).map((kind) => (c) => [
    { kind, target, durationMs: c.between(200, 6_000) },
  ]);

const onDatabase = (target: string): Pattern[] =>
  [1, 3].map((responses) => () => [
    { kind: 'lost-commit-response', target, responses, durationMs: 5_000 },
  ]);

/**
 * Each seed uses a part of the patterns. A third of the seeds spare the service: while its group
 * rebalances it sends nothing, and a fault of a broker cannot show what it does with a failed send.
 */
function drawMix(random: RandomStream): Pattern[] {
  const some = (all: readonly Pattern[]): Pattern[] => [
    drawOne(all, random),
    ...all.filter(() => random.int(2) === 0),
  ];
  const aim = drawOne(['services', 'brokers', 'both'] as const, random);
  const ofServices = [crashAfterRequest, crashAfterRequest, crashAfterRequest, ...some(onServices)];
  const ofBrokers = [
    isolateLeader,
    isolateLeader,
    ...some([isolateLeader, ...onBrokers, crashWhileWaiting]),
  ];
  return [...(aim === 'brokers' ? [] : ofServices), ...(aim === 'services' ? [] : ofBrokers)];
}

export function drawServiceFaults(
  scenario: Scenario,
  { roster, partitions }: Cast,
  random: RandomStream,
): Fault[] {
  const { faults, phases, machines: declared } = scenario;
  if (faults.service === undefined) return [];
  const { dependencies = new Set<string>() } = roster;
  const machines = [...roster.own].flatMap(([name, instances]) =>
    dependencies.has(name) || declared[name]!.setUp ? [] : instances,
  );
  const servers = scenario.load.flatMap(({ http }) => (http ? serversOf(scenario, http) : []));
  const mix = machines.length === 0 ? [isolateLeader, ...onBrokers] : drawMix(random);
  for (const name of dependencies) {
    const patterns = [
      ...onDependency(name),
      ...(declared[name]!.dependency!.isDurable ? onDurable(name) : []),
      ...(roster.databases?.has(name) ? onDatabase(name) : []),
    ];
    // About a third of a seed's faults, of up to three kinds.
    const chosen = [0, 1, 2].map(() => drawOne(patterns, random));
    mix.push(...Array.from({ length: Math.ceil(mix.length / 2) }, (_, at) => chosen[at % 3]!));
  }
  const between = (least: number, most: number): number => least + random.int(most - least + 1);
  const { everyMs } = faults.service;
  const step = (): number => between(Math.ceil(everyMs / 2), Math.floor(everyMs * 1.5));
  const planned: Fault[] = [];
  for (
    let atMs = random.int(Math.min(everyMs, phases.chaosMs) + 1);
    atMs < phases.chaosMs;
    atMs += step()
  ) {
    const machine = machines.length === 0 ? '' : drawOne(machines, random);
    const leader = `leader of ${drawOne(partitions, random)}`;
    const choices = { random, atMs, machine, isServer: servers.includes(machine), leader, between };
    for (const given of drawOne(mix, random)(choices)) {
      const fault = faultSchema.parse({ atMs, ...given });
      const leftMs = phases.chaosMs - fault.atMs;
      if (leftMs > 0) planned.push({ ...fault, durationMs: Math.min(fault.durationMs, leftMs) });
    }
  }
  return planned;
}
