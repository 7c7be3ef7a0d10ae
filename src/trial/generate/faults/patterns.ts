/**
 * Generates the random faults of a plan. Each seed first chooses which of the scenario's kinds it
 * uses. Faults come singly, in storms (many within a second), as echoes (the same fault again on
 * the same machine), as follow-ups (the new leader fails soon after its election), as chases (one
 * new leader after another, while another node is held up), on triggers, and in dialogues with
 * coordinators. Only faults that the configuration survives are generated.
 */
import { pickOne } from '../../../base/pick.ts';
import { destroysData } from '../../../harness/faults/harm.ts';
import { InvalidInputError } from '../../../harness/scenario/input-error.ts';
import type { RandomStream } from '../../../host/random.ts';
import type { Guarantees } from '../../../kafka-suite/config/guarantees.ts';
import { consequencesOf } from '../../../kafka-suite/config/guarantees-of.ts';
import { findsDamage, mostScrubIntervalMs } from '../../../kafka-suite/faults/damage.ts';
import type { AnyFaultKind } from '../../../kafka-suite/faults/kind.ts';
import { sightOf, sightsOf } from '../../../kafka-suite/faults/sights.ts';
import {
  candidatesOf,
  meansMany,
  targetKinds,
} from '../../../kafka-suite/faults/targets/registry.ts';
import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import type { Trigger } from '../../../kafka-suite/faults/trigger.ts';
import { unsupportedPair } from '../../faults/placement.ts';
import { type Fault, type FaultKindName, kindOf } from '../../faults/registry.ts';
import { castOf } from '../../scenario/machines.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { beyondBudget, concernsNodes } from '../../scenario/survives.ts';
import { generateCause } from './causes.ts';
import {
  type Blow,
  dialoguesOf,
  generateBlows,
  generateHandover,
  generateOutage,
  generateOutlived,
  holdsRequests,
} from './dialogues.ts';

/** How faults follow each other, and how often of a hundred. */
const patterns = [
  { pattern: 'single', weight: 40 },
  { pattern: 'triggered', weight: 15 },
  { pattern: 'follow-up', weight: 10 },
  { pattern: 'chase', weight: 15 },
  { pattern: 'echo', weight: 10 },
  { pattern: 'storm', weight: 10 },
] as const;

type Pattern = (typeof patterns)[number]['pattern'];

/** What a fault generates beside its kind's parameters. */
interface InjectionState {
  readonly atMs: number;
  readonly target: string;
  readonly durationMs: number;
  readonly when?: Trigger;
  readonly api?: string;
}

/** What one node holds at a time, and another is elected to. */
interface Office {
  readonly target: string;
  readonly elected: Pick<Trigger, 'event' | 'of'>;
  /** Those who may come next, or vote. */
  readonly others: readonly string[];
}

const mostInStorm = 6;
const mostHandovers = 3;
const mostEchoes = 3;
const mostInChase = 6;
const stormMs = 1_000;
/** Within this time a follower catches up; a second blow before it has, is the dangerous one. */
const followUpMs = 2_000;
const mostNth = 12;
const oneInOutlived = 5;
/** Where nodes fall all the time no group gets anything done: some seeds mostly spare them. */
const dialoguePercents = [0, 15, 40, 90];

export class Generation {
  readonly #scenario: Scenario;
  readonly #config: NonNullable<Scenario['faults']['random']>;
  readonly #guarantees: Guarantees;
  readonly #cast: Cast;
  readonly #random: RandomStream;
  readonly #mix: readonly FaultKindName[];
  /** Those of the mix that cost a leader its place; all where none does. */
  readonly #unseating: readonly FaultKindName[];
  readonly #faults: Fault[] = [];

  constructor(scenario: Scenario, guarantees: Guarantees, random: RandomStream) {
    this.#scenario = scenario;
    this.#config = scenario.faults.random!;
    this.#guarantees = guarantees;
    this.#cast = castOf(scenario);
    this.#random = random;
    this.#mix = this.#generateMix();
    const unseating = this.#mix.filter((name) => this.#kindOf(name).unseats === true);
    this.#unseating = unseating.length > 0 ? unseating : this.#mix;
  }

  /** Where faults come fast, so do those that belong together. */
  get #followUpMs(): number {
    return Math.min(followUpMs, this.#config.everyMs);
  }

  get #stormMs(): number {
    return Math.min(stormMs, this.#config.everyMs);
  }

  all(): readonly Fault[] {
    const { everyMs, targets } = this.#config;
    const { phases, workload } = this.#scenario;
    const random = this.#random;
    const step = (): number => Math.floor(everyMs / 2) + random.int(everyMs);
    const dialogues = targets === undefined ? dialoguesOf(workload, this.#cast.topology) : [];
    const percent = dialogues.length === 0 ? 0 : pickOne(dialoguePercents, random);
    const holds =
      targets === undefined && this.#mix.some((name) => holdsRequests(this.#kindOf(name)));
    for (let atMs = step(); atMs < phases.chaosMs; atMs += step()) {
      const isDialogue = percent > 0 && random.int(100) < percent;
      if (isDialogue && this.#deals(generateBlows(pickOne(dialogues, random), random), atMs))
        continue;
      if (holds && random.int(oneInOutlived) === 0) this.#deals(generateOutlived(random), atMs);
      else this.#injections[this.#generatePattern()](atMs);
    }
    if (percent > 0) this.#addOutages();
    return this.#faults;
  }

  /** A few coordinator failures during transactions, in place of `all`. */
  handovers(): readonly Fault[] {
    const { phases, workload } = this.#scenario;
    if (this.#config.targets !== undefined || this.#cast.topology.transactional.length === 0)
      return [];
    for (let left = this.#random.int(mostHandovers + 1); left > 0; left--)
      this.#deals([generateHandover(workload, this.#random)], this.#random.int(phases.chaosMs));
    return this.#faults;
  }

  /** The restarts that these faults wait for, in place of `all`. */
  causes(faults: readonly Fault[]): readonly Fault[] {
    if (this.#config.targets !== undefined) return [];
    for (const fault of faults) {
      const cause = generateCause(fault, this.#scenario, this.#cast, this.#random);
      if (cause !== null) this.#deals([cause], fault.atMs);
    }
    return this.#faults;
  }

  #addOutages(): void {
    for (const activity of this.#scenario.activities.script) {
      const group = consequencesOf(activity).movesOffsetsOf;
      if (group === undefined || this.#random.int(2) === 0) continue;
      this.#deals([generateOutage(group, this.#random)], activity.atMs);
    }
  }

  /** False where the scenario has no kind for any of them. */
  #deals(blows: readonly Blow[], atMs: number): boolean {
    const before = this.#faults.length;
    for (const { fits, ...inject } of blows) {
      const kinds = this.#config.kinds.filter((name) => fits(this.#kindOf(name)));
      if (kinds.length > 0) this.#add({ atMs, ...inject }, kinds);
    }
    return this.#faults.length > before;
  }

  readonly #injections: Record<Pattern, (atMs: number) => void> = {
    single: (atMs) => this.#add({ atMs }),
    triggered: (atMs) => {
      const when = this.#generateTrigger();
      const hitsSubject =
        this.#config.targets === undefined && this.#random.int(3) > 0 ? 'trigger node' : undefined;
      this.#add({ atMs, when, ...(hitsSubject && { target: hitsSubject }) });
    },
    'follow-up': (atMs) => {
      const office = this.#generateOffice();
      if (office === null) {
        this.#add({ atMs });
        return;
      }
      const { target, elected } = office;
      this.#add({ atMs, target }, this.#unseating);
      const when: Trigger = { ...elected, nth: 1, afterMs: this.#random.int(this.#followUpMs) };
      this.#add({ atMs, target, when }, this.#unseating);
    },
    chase: (atMs) => {
      const office = this.#generateOffice();
      if (office === null) {
        this.#add({ atMs });
        return;
      }
      const { target, elected, others } = office;
      if (this.#config.targets === undefined)
        this.#add({ atMs, target: pickOne(others, this.#random) });
      const count = 2 + this.#random.int(mostInChase - 1);
      for (let nth = 0; nth < count; nth++) {
        const afterMs = this.#random.int(pickOne([20, 200, this.#followUpMs], this.#random));
        const when: Trigger = { ...elected, nth, afterMs };
        this.#add(nth === 0 ? { atMs, target } : { atMs, target, when }, this.#unseating);
      }
    },
    echo: (atMs) => {
      const first = this.#add({ atMs });
      const times = first === null ? 0 : 1 + this.#random.int(mostEchoes);
      if (first === null) return;
      const kind = this.#kindOf(first.kind);
      const target = 'previous target';
      // Another fault may have hit somebody else since: it needs what its own target does.
      const again =
        this.#beyond(kind, target) === null
          ? { ...first, target, needs: this.#needsOf(kind, target) }
          : first;
      let againMs = atMs;
      for (let i = 0; i < times; i++) {
        againMs += first.durationMs + this.#random.int(this.#followUpMs);
        this.#push({ ...again, atMs: againMs });
      }
    },
    storm: (atMs) => {
      const count = 2 + this.#random.int(mostInStorm - 1);
      for (let i = 0; i < count; i++) this.#add({ atMs: atMs + this.#random.int(this.#stormMs) });
    },
  };

  /** The lead of a partition, or one time in four that of the quorum; null: not to be hit. */
  #generateOffice(): Office | null {
    const { partitions, topology } = this.#cast;
    const partition = pickOne(partitions, this.#random);
    const office: Office =
      this.#random.int(4) === 0
        ? { target: 'controller', elected: { event: 'quorum-leader' }, others: topology.voters }
        : {
            target: `leader of ${partition}`,
            elected: { event: 'leader-elected', of: partition },
            others: ['a follower of', 'a laggard of', 'the next leader of'].map(
              (role) => `${role} ${partition}`,
            ),
          };
    return this.#config.targets?.includes(office.target) === false ? null : office;
  }

  #kindOf(kind: string): AnyFaultKind {
    return kindOf({ kind }, this.#scenario.faults.kinds);
  }

  #generatePattern(): Pattern {
    let ticket = this.#random.int(100);
    for (const { pattern, weight } of patterns) {
      if (ticket < weight) return pattern;
      ticket -= weight;
    }
    return 'single';
  }

  #generateTrigger(): Trigger {
    const random = this.#random;
    const of = random.int(2) === 0 ? pickOne(this.#cast.partitions, random) : undefined;
    const trigger = {
      event: pickOne(sightsOf('partitions', 'nodes'), random),
      nth: 1 + random.int(mostNth),
      // Mostly at once or soon: what is dangerous is over in milliseconds.
      afterMs: random.int(3) === 0 ? 0 : random.int(pickOne([10, 100, this.#followUpMs], random)),
    };
    return of === undefined || sightOf(trigger.event).field !== 'partitions'
      ? trigger
      : { ...trigger, of };
  }

  /** Choices a fault of the mix, its target too where none is given; null when none is allowed. */
  #add(
    injection: Pick<InjectionState, 'atMs'> & Partial<InjectionState>,
    kinds: readonly FaultKindName[] = this.#mix,
  ): Fault | null {
    const random = this.#random;
    const kind = this.#kindOf(pickOne(kinds, random));
    const target = injection.target ?? this.#generateTarget(kind);
    const durationMs = injection.durationMs ?? this.#generateDuration();
    const parameters = kind.generate(random, injection.api);
    if (target === null || this.#beyond(kind, target) !== null) return null;
    const needs = this.#needsOf(kind, target);
    const fields = { kind: kind.name, ...parameters, ...injection, target, durationMs, needs };
    const fault = kind.schema.parse(fields) as Fault;
    return kind.beyond?.(fault, this.#guarantees) ? null : this.#push(fault);
  }

  /** One in five is over in less than the scenario's shortest: a machine that is back at once. */
  #generateDuration(): number {
    const [shortest, longest] = this.#config.durationMs;
    if (this.#random.int(5) === 0) return this.#random.int(shortest + 1);
    return shortest + this.#random.int(longest - shortest + 1);
  }

  /** Keeps it inside chaos. */
  #push(fault: Fault): Fault | null {
    const leftMs = this.#scenario.phases.chaosMs - fault.atMs;
    if (leftMs <= 0) return null;
    const bounded = { ...fault, durationMs: Math.min(fault.durationMs, leftMs) };
    this.#faults.push(bounded);
    return bounded;
  }

  #generateTarget(kind: AnyFaultKind): string | null {
    const { targets } = this.#config;
    const choices = targets ?? this.#defaultTargets(kind);
    const allowed = choices.filter((target) => this.#beyond(kind, target) === null);
    return allowed.length === 0 ? null : pickOne(allowed, this.#random);
  }

  /** One of each kind of target. */
  #defaultTargets(kind: AnyFaultKind): string[] {
    const { topology } = this.#cast;
    const own = [...topology.own.values()].flat();
    const meansSomething = (target: string): boolean => {
      const clients = candidatesOf(target, topology).filter((one) =>
        topology.clients.includes(one),
      );
      if (clients.length === 0 || kind.onClients === true) return true;
      return kind.onClients === 'own' && clients.every((one) => own.includes(one));
    };
    return targetKinds
      .map((target) => target.generate(this.#cast, this.#random))
      .filter((target) => target !== null)
      .filter(meansSomething);
  }

  /** Each kind is in with one chance in two; at least one is. */
  #generateMix(): FaultKindName[] {
    const { kinds, targets } = this.#config;
    const reasons: string[] = [];
    const budgeted = kinds.filter((name) => {
      const kind = this.#kindOf(name);
      const choices = targets ?? this.#cast.topology.brokers;
      const problems = choices.map((target) => this.#beyond(kind, target));
      if (problems.includes(null)) return true;
      reasons.push(`${name}: ${problems[0]}`);
      return false;
    });
    if (budgeted.length === 0) {
      throw new InvalidInputError(
        'faults.random.kinds: the configuration tolerates none of them ' +
          `(${reasons.join('; ')}): raise min.insync.replicas to 2, separate the controllers, ` +
          'name other targets, or script the faults',
      );
    }
    const mix = budgeted.filter(() => this.#random.int(2) === 0);
    return mix.length > 0 ? mix : [pickOne(budgeted, this.#random)];
  }

  /** Why the configuration does not survive it; null when it does. */
  #needsOf({ harm }: AnyFaultKind, target: string): Fault['needs'] {
    if (!concernsNodes(this.#cast, target)) return 'nothing';
    if (destroysData(harm)) return meansMany(target) ? 'healthy' : 'copy';
    return harm === 'ends-process' ? 'recovered' : 'nothing';
  }

  #beyond(kind: AnyFaultKind, target: string): string | null {
    if (kind.notGenerated !== undefined) return kind.notGenerated;
    if (!concernsNodes(this.#cast, target))
      return unsupportedPair(kind, target, this.#cast.topology);
    if (kind.onSpareDirectories === true && this.#scenario.cluster.logDirectories < 2)
      return 'brokers have one log directory';
    if (kind.damages === true && !findsDamage(this.#scenario.cluster.settings))
      return `brokers scrub too rarely: logScrubIntervalMs is above ${mostScrubIntervalMs}`;
    return beyondBudget(this.#guarantees, this.#cast, kind, target);
  }
}
