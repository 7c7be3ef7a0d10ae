/** The findings of the service checks: violations, warnings, and why a trial is inconclusive. */

import type { Micros } from '../../base/ids.ts';
import type { BaseFinding, BaseReport } from '../../harness/check/check.ts';
import type { About, BaseProperty } from '../../harness/check/property.ts';
import type { Story } from '../story/story.ts';
import { Warnings } from './warnings.ts';

type Relaxed = Readonly<Record<string, { readonly mayBreak: readonly string[] }>>;

/** A substitute that ran in place of a real server or package, such as a simulated database. */
export interface StandIn {
  /** The name of the machine or package that was replaced. */
  readonly name: string;
  /** How the substitute differs from the real thing, and which bugs a trial therefore misses. */
  readonly message: string;
}

export interface FlowFailure {
  /** The ids of all records that fail in this way. */
  readonly ids: readonly string[];
  /** The service that had the record. `machines` are those that received the record on its way. */
  readonly service: string;
  readonly machines: readonly string[];
  readonly cause: string;
}

export const keyOfFlow = (property: string, { flow, to }: About): string =>
  JSON.stringify([property, flow, to]);

/**
 * A function that builds a violation's step-by-step explanation (story). Its `about` adds the
 * details that are found only while explaining, such as the cause. It may throw.
 */
export type Tell<Case = About> = () => Narrated & { readonly about?: Partial<Case> };

export interface Narrated {
  readonly story: Story;
}

/**
 * Builds a violation's explanation now, while the process that it describes still runs. Returns a
 * function that later returns that explanation, or rethrows the error from building it.
 */
export function captured<Case>(tell: Tell<Case>): Tell<Case> {
  try {
    const told = tell();
    return () => told;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

export class Findings {
  readonly warnings = new Warnings();
  /** Why the trial checked too little to pass. */
  readonly inconclusive: string[] = [];
  /**
   * For each service, a message about something it needs that the scenario did not provide. It
   * matters only if the service fails.
   */
  readonly lacks = new Map<string, string>();
  readonly standIns: StandIn[] = [];
  /**
   * The records, service and cause of each flow violation, as far as they are known without code
   * instrumentation. The keys come from `keyOfFlow`.
   */
  readonly flows = new Map<string, FlowFailure>();
  /**
   * For each violation, the function that builds its explanation once the verdict is known. The key
   * is the object with the violation's details.
   */
  readonly stories = new Map<About, Tell>();
  /** The violations that the scenario's `mayBreak` allows. */
  readonly tolerated: { readonly name: string; readonly service: string }[] = [];
  readonly #failed = new Set<string>();
  readonly #report: BaseReport;
  readonly #now: () => Micros;
  readonly #machines: Relaxed;
  readonly #mayBreak: readonly string[];

  constructor(
    report: BaseReport,
    machines: Relaxed,
    mayBreak: readonly string[],
    now: () => Micros,
  ) {
    this.#now = now;
    this.#report = report;
    this.#machines = machines;
    this.#mayBreak = mayBreak;
  }

  /** Notes in the result that a real server or package had a substitute, and how that differs. */
  standIn(name: string, message: string): void {
    if (!this.standIns.some((one) => one.name === name)) this.standIns.push({ name, message });
  }

  hasFailed({ name }: { readonly name: string }, service: string): boolean {
    return this.#failed.has(`${name} ${service}`);
  }

  isRelaxed({ name }: { readonly name: string }, service: string): boolean {
    return this.#mayBreak.includes(name) || this.#isRelaxedFor(name, service);
  }

  /**
   * Reports a violation, or only a warning if the service's `mayBreak` setting lists the property.
   * Returns whether the violation fails the trial. Only if it does may the caller skip reporting
   * the violations that follow from it.
   */
  violation<Case extends About & { service: string }>(
    property: BaseProperty<Case>,
    about: Case,
    story: Tell<Case> | Story,
    scope: string | null = null,
    service: string = about.service,
    facts: Pick<BaseFinding, 'services' | 'isFinal'> = {},
  ): boolean {
    const { name } = property;
    if (this.#isRelaxedFor(name, service)) {
      const message = `${name}: ${property.say(about)}`;
      this.warnings.add('relaxed-for-machine', service, message, 1, name);
      return false;
    }
    const atUs = this.#now();
    const step = { is: 'service', did: 'no-story', machine: service, atUs };
    this.stories.set(about, typeof story === 'function' ? (story as Tell) : () => ({ story }));
    this.#report(property, { about, atUs, scope, evidence: [step], services: [service], ...facts });
    if (this.#mayBreak.includes(name)) this.tolerated.push({ name, service });
    else this.#failed.add(`${name} ${service}`);
    return !this.#mayBreak.includes(name);
  }

  #isRelaxedFor(name: string, service: string): boolean {
    const listed: readonly string[] = this.#machines[service]?.mayBreak ?? [];
    return listed.includes(name);
  }
}
