/** What a user writes to test a system other than Kafka. `system()` derives a `System` from it. */
import type * as z from 'zod';
import type { Micros } from '../../base/ids.ts';
import type { Host, Program } from '../../host/host.ts';
import type { Check } from '../check/check.ts';
import type { About, AnyBaseProperty, BaseProperty } from '../check/property.ts';
import type { BaseFault } from '../faults/fields.ts';
import type { BaseResult } from '../run/result.ts';

/** An event of the system. Checks can use it as evidence. */
export interface SystemEvent<Facts extends About = About> {
  readonly is: 'report';
  readonly atUs: Micros;
  /** The machine that emitted it. */
  readonly by: string;
  readonly kind: string;
  readonly facts: Facts;
}

/** `Facts` maps each kind of event to the type of its facts. */
export type EventFacts = Readonly<Record<string, About>>;

export interface SystemDefinition<Config, Facts extends EventFacts> {
  readonly name: string;
  /** The schema of a scenario's `config`. */
  readonly config: z.ZodType<Config>;
  /** The kinds of event. Triggers can wait for them. */
  readonly events: readonly (keyof Facts & string)[];
  /** Targets that `whoIs` resolves when a fault is injected, such as `leader`. */
  readonly roles?: readonly string[];
  /** The properties that its checks report, from `property()`. */
  readonly properties: readonly AnyBaseProperty[];
  /** The names of the machines. Network partitions divide the nodes. */
  machines(config: Config): { nodes: readonly string[]; clients: readonly string[] };
  /** Called once for each trial. */
  create(trial: SystemTrial<Config, Facts>): SystemInstance<Facts>;
}

export interface SystemTrial<Config, Facts extends EventFacts> {
  readonly config: Config;
  emit<Kind extends keyof Facts & string>(host: Host, kind: Kind, facts: Facts[Kind]): void;
  /** Reports a violation at the current virtual time. */
  report<Case extends About>(
    property: BaseProperty<Case>,
    about: Case,
    evidence: readonly [SystemEvent, ...SystemEvent[]],
  ): void;
  /** When the faults ended, in virtual microseconds; Infinity before that. */
  healingUs(): Micros;
}

export interface SystemInstance<Facts extends EventFacts> {
  /** The program of a machine. It is started again after each crash. */
  programOf(machine: string): Program;
  readonly checks: readonly Check<{ [Kind in keyof Facts]: SystemEvent<Facts[Kind]> }>[];
  /** Null if the system is healthy. It must be within `healWithinMs` after the faults end. */
  whyUnhealthy(): string | null;
  /** Why the system is not meant to survive this fault now, which skips it; null if it is. */
  whyUnsafe?(fault: BaseFault, machines: readonly string[]): string | null;
  /** The machines that have one of the `roles` now. */
  whoIs?(role: string): readonly string[];
  /** Writes attempted, writes acknowledged, and reads. A pass needs an acknowledgement. */
  operations(): BaseResult['operations'];
}

export type AnyDefinition = SystemDefinition<unknown, EventFacts>;
