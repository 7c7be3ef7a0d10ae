/**
 * Generates the service mix: the faults that a service meets in production. Its processes crash,
 * freeze, lose the network and are redeployed, often just after one of their own requests.
 */

import { drawOne } from '../../base/draw.ts';
import type { RandomStream } from '../../host/random.ts';
import type { HasMachines } from '../machines/schema.ts';
import { dependenciesOf, ownMachinesOf } from '../machines/schema.ts';
import type { MixedFault } from './disturbance.ts';

interface Choices {
  readonly random: RandomStream;
  readonly atMs: number;
  /** One instance of a service. */
  readonly machine: string;
  /** The trigger events that follow its effects. */
  readonly events: readonly string[];
  /** A target in the messaging system. */
  readonly server: string;
  between(least: number, most: number): number;
}

export type Pattern = (choices: Choices) => (MixedFault & { readonly atMs?: number })[];

/** What the messaging system adds to the mix. */
export interface MessagingFaults {
  /** The trigger events of its responses. */
  readonly events: readonly string[];
  /** The targets of its faults. */
  readonly servers: readonly string[];
  /** Every seed that aims at its servers has this pattern. */
  readonly always: Pattern;
  readonly alone: readonly Pattern[];
  readonly withService: readonly Pattern[];
}

export interface Mix extends HasMachines {
  readonly everyMs: number;
  readonly chaosMs: number;
  /** The instances that the load sends requests to. */
  readonly loaded: readonly string[];
  readonly messaging: MessagingFaults | null;
}

const responseEvents = ['http-response', 'http-response', 'http-response'];

/** A moment between two effects of the service. Such windows are milliseconds long. */
function afterRequest({ random, machine, events, between }: Choices) {
  if (events.length === 0) return {};
  const seen = drawOne(events, random);
  const afterMs = between(0, drawOne([0, 0, 0, 5, 25, 100], random));
  return { when: { seen, of: machine, nth: between(1, 20), afterMs } };
}

const crashAfterRequest: Pattern = (c) => [
  { kind: 'crash', target: c.machine, ...afterRequest(c), durationMs: c.between(100, 3_000) },
];

const onServices: readonly Pattern[] = [
  (c) => [{ kind: 'crash', target: c.machine, durationMs: c.between(100, 10_000) }],
  (c) => [
    {
      kind: 'restart',
      target: c.machine,
      ...afterRequest(c),
      durationMs: c.between(100, 5_000),
    },
  ],
  (c) => {
    // Up to beyond the session timeouts of common clients, which are 10 to 45 s.
    const durationMs = c.between(1_000, drawOne([5_000, 15_000, 50_000], c.random));
    return [{ kind: 'pause', target: c.machine, ...afterRequest(c), durationMs }];
  },
  (c) => [{ kind: 'isolate', target: c.machine, durationMs: c.between(1_000, 15_000) }],
];

const onDependency = (target: string): Pattern[] => [
  (c) => [{ kind: 'lost-answer', target, answers: c.between(1, 4), durationMs: 5_000 }],
  (c) => [{ kind: 'pause', target, durationMs: c.between(500, 8_000) }],
  (c) => [{ kind: 'isolate', target, from: 'everybody', durationMs: c.between(500, 8_000) }],
];

/** Not for a dependency with its data in memory: even a correct service would lose data. */
const onDurable = (target: string): Pattern[] =>
  (['crash', 'power-loss', 'restart'] as const).map((kind) => (c) => [
    { kind, target, durationMs: c.between(200, 6_000) },
  ]);

/**
 * Each seed uses a part of the patterns. A third of the seeds spare the service: while its group
 * rebalances it sends nothing, and a fault of a broker cannot show what it does with a failed send.
 */
function drawMix(messaging: MessagingFaults | null, random: RandomStream): Pattern[] {
  const some = (all: readonly Pattern[]): Pattern[] => [
    drawOne(all, random),
    ...all.filter(() => random.int(2) === 0),
  ];
  const aim = drawOne(['services', 'servers', 'both'] as const, random);
  const ofServices = [crashAfterRequest, crashAfterRequest, crashAfterRequest, ...some(onServices)];
  if (messaging === null) return ofServices;
  const { always, alone, withService } = messaging;
  const ofServers = [always, always, ...some([always, ...alone, ...withService])];
  return [...(aim === 'servers' ? [] : ofServices), ...(aim === 'services' ? [] : ofServers)];
}

export function generateMix(given: Mix, random: RandomStream): MixedFault[] {
  const { everyMs, chaosMs, loaded, messaging } = given;
  const machines = [...ownMachinesOf(given)].flatMap(([name, instances]) =>
    given.machines[name]!.setUp ? [] : instances,
  );
  const mix =
    machines.length === 0 && messaging
      ? [messaging.always, ...messaging.alone]
      : drawMix(messaging, random);
  for (const [target, { isDurable, faults = [] }] of dependenciesOf(given)) {
    const patterns: Pattern[] = [
      ...onDependency(target),
      ...(isDurable ? onDurable(target) : []),
      ...faults.map((fault) => () => [{ ...fault, target }]),
    ];
    // About a third of a seed's faults, of up to three kinds.
    const chosen = [0, 1, 2].map(() => drawOne(patterns, random));
    mix.push(...Array.from({ length: Math.ceil(mix.length / 2) }, (_, at) => chosen[at % 3]!));
  }
  const between = (least: number, most: number): number => least + random.int(most - least + 1);
  const step = (): number => between(Math.ceil(everyMs / 2), Math.floor(everyMs * 1.5));
  const planned: MixedFault[] = [];
  for (let atMs = random.int(Math.min(everyMs, chaosMs) + 1); atMs < chaosMs; atMs += step()) {
    const machine = machines.length === 0 ? '' : drawOne(machines, random);
    const server = messaging === null ? '' : drawOne(messaging.servers, random);
    const events = [
      ...(loaded.includes(machine) ? responseEvents : []),
      ...(messaging?.events ?? []),
    ];
    for (const fault of drawOne(mix, random)({ random, atMs, machine, events, server, between })) {
      const leftMs = chaosMs - (fault.atMs ?? atMs);
      if (leftMs > 0)
        planned.push({ atMs, ...fault, durationMs: Math.min(fault.durationMs, leftMs) });
    }
  }
  return planned;
}
