/** What the checks of services are given, and how they report. */

import type { Micros, Offset } from '../../base/ids.ts';
import type { About } from '../../harness/check/property.ts';
import type { Address } from '../../host/network.ts';
import type { Router } from '../../services/machines/router.ts';
import type { Report } from '../checks/contract.ts';
import type { Property } from '../checks/property.ts';
import type { RunningDependency } from '../dependencies/dependency.ts';
import type { History } from '../history/history.ts';
import type { EventOrigin } from '../history/observed.ts';
import type { Facts } from '../history/operations.ts';
import type { Disturbance } from './disturbance.ts';
import type { WatchedQuery } from './flow/watched-query.ts';
import type { SpoiledRecord } from './load/spoil.ts';
import type { Observer } from './observe/observer.ts';
import type { OwnMachines } from './own-machines.ts';
import type { Story } from './story/story.ts';
import { Warnings } from './warnings.ts';

export type { Disturbance };

/** A call of `report()` from `ordeal/process`. */
export interface ReportedFact extends EventOrigin {
  readonly kind: string;
  readonly facts: Facts;
}

export interface ServiceContext {
  /** The services, without the dependencies. */
  readonly machines: OwnMachines;
  /** Those that have been started, by machine name. */
  readonly dependencies: Map<string, RunningDependency>;
  /** Where each entry of `load` goes. `topic` is empty for requests. */
  readonly loads: readonly { readonly topic: string; readonly http?: string | undefined }[];
  readonly router: Router;
  isBroker(machine: string): boolean;
  /** Whether a dependency serves at this address when it is up. */
  isDependency(address: Address): boolean;
  readonly history: History;
  readonly observer: Observer;
  /** The setting under which the partition may have lost committed records by now, or null. */
  readonly whyMayBeLost: (partition: string) => string | null;
  /** Undefined for a topic that the scenario does not declare. */
  readonly isCompacted: (topic: string) => boolean | undefined;
  readonly findings: Findings;
  readonly reports: ReportedFact[];
  /** What `bad-record` has done to the load so far. */
  readonly spoiled: SpoiledRecord[];
  /** The SQL queries of the flows. */
  readonly queries: WatchedQuery[];
  /** Source paths in stories are relative to it, if they are below it. */
  readonly sourceRoot: string | null;
  now(): Micros;
  /** The faults so far that were in effect at some time in this span. */
  disturbances(fromUs: Micros, toUs: Micros): Disturbance[];
  /** The offset that a group has committed, as its coordinator stores it; -1 if there is none. */
  committedOffset(group: string, partition: string): Offset;
}

/** Something that ran in place of a real part. */
export interface StandIn {
  /** The machine or the package. */
  readonly name: string;
  /** How it differs, and which bugs a trial therefore cannot find. */
  readonly message: string;
}

export class Findings {
  readonly warnings = new Warnings();
  /** Why the trial checked too little to pass. */
  readonly inconclusive: string[] = [];
  readonly standIns: StandIn[] = [];
  readonly #report: Report;
  readonly #machines: OwnMachines;
  readonly #mayBreak: readonly string[];

  constructor(report: Report, machines: OwnMachines, mayBreak: readonly string[]) {
    this.#report = report;
    this.#machines = machines;
    this.#mayBreak = mayBreak;
  }

  /** States in the result that something ran in place of a real part, and how it differs. */
  standIn(name: string, message: string): void {
    if (!this.standIns.some((one) => one.name === name)) this.standIns.push({ name, message });
  }

  isRelaxed({ name }: { readonly name: string }, service: string): boolean {
    return this.#mayBreak.includes(name) || this.#isRelaxedFor(name, service);
  }

  /**
   * Reports a violation, or a warning if the service's own `mayBreak` lists the property. Returns
   * whether it fails the trial; only then may a check leave out its consequences.
   */
  violation<Case extends About & { service: string }>(
    property: Property<Case>,
    about: Case,
    story: Story,
    partition: string | null = null,
  ): boolean {
    const { name } = property;
    if (this.#isRelaxedFor(name, about.service)) {
      const message = `${name}: ${property.say(about)}`;
      this.warnings.add('relaxed-for-machine', about.service, message, 1, name);
      return false;
    }
    this.#report(property, { about, atUs: story.decidedUs, partition, evidence: story.proof() });
    return !this.#mayBreak.includes(name);
  }

  #isRelaxedFor(name: string, service: string): boolean {
    const listed: readonly string[] = this.#machines[service]?.mayBreak ?? [];
    return listed.includes(name);
  }
}
