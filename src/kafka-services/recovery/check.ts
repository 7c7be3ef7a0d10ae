/**
 * Verifies that each HTTP route, flow (inputs and their required outputs) and service instance
 * works again after a fault. A service is not blamed for anything that also stops in a run with the
 * same inputs and no faults, such as orders that fail once an item is sold out.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import { microsToMs, msToMicros } from '../../base/time.ts';
import { lanesOfRoutes } from '../../dependencies/registry.ts';
import { captured, type Narrated, type Tell } from '../../services/findings/findings.ts';
import type { Disturbance } from '../../services/observed/disturbance.ts';
import { destinationsOf, noteResumed } from '../../services/recovery/destinations.ts';
import { laneAt, largestBatchIn, unservedIn } from '../../services/recovery/lane.ts';
import { usualUs } from '../../services/recovery/times.ts';
import { noteUndecidedRoutes } from '../../services/recovery/undecided.ts';
import { Story } from '../../services/story/story.ts';
import { serviceRecovers } from '../checks/properties.ts';
import type { KafkaContext } from '../context.ts';
import { lanesOfFlows, type Subjects } from './state.ts';
import type { Work } from './work.ts';

interface Suspect extends Work {
  readonly unserved: number;
  /**
   * Whether the inputs had stopped arriving. If so, the service may be waiting to fill its last
   * batch, even if its batches usually fill at once.
   */
  readonly hasDriedUp: boolean;
  readonly waitedMs: number;
  readonly tell: Tell<object>;
}

/** Work that was unfinished at `atUs`, which is `waitedUs` after the end of the fault. */
interface Look {
  readonly work: Work;
  readonly fault: Disturbance;
  readonly atUs: Micros;
  readonly waitedUs: Micros;
}

/**
 * The minimum number of consecutive inputs without an output or response to report a failed
 * recovery. Fewer could be waiting in a batch that is not full, or have failed by chance.
 */
const leastUnserved = 5;

export class RecoveryCheck {
  readonly name = 'services/recovery';
  readonly properties = [serviceRecovers];
  /** When the trial gave up on each commit or write that is optional, keyed by `Work.name`. */
  readonly givenUpUs = new Map<string, Micros>();
  readonly #context: KafkaContext;
  readonly #subjects: Subjects;
  readonly #absentInstances: () => Work[];
  #suspects: readonly Suspect[] = [];
  /** The work that was unfinished after its service's `catchUpWithinMs`, keyed by `Work.name`. */
  readonly #late = new Map<string, Suspect>();
  /**
   * The latest observation of overdue work in flows that have a `filter`, keyed by the filter,
   * and then by the lane's name and the fault's start time. The filter may yet exclude the waiting
   * inputs, so `conclude` decides later whether the service was too slow.
   */
  readonly #lateUnlessFiltered = new Map<object, Map<string, Look>>();
  /**
   * The time just before the final SIGTERM, and the instances then missing from their consumer
   * group or not listening. It is taken that early because SIGTERM may make a service flush
   * records.
   */
  #final: { readonly atUs: Micros; readonly absent: readonly string[] } | null = null;

  constructor(subjects: Subjects, absentInstances: () => Work[]) {
    this.#context = subjects.context;
    this.#subjects = subjects;
    this.#absentInstances = absentInstances;
  }

  get needsControl(): boolean {
    return this.#suspects.length + this.#late.size > 0 && this.#final !== null;
  }

  /**
   * Stops waiting, for the rest of the trial, for an overdue commit or write that a correct service
   * may never make. For a commit, it warns that recovery could not be checked.
   */
  giveUp({ kind, name, service, partition }: Work): void {
    this.givenUpUs.set(name, this.#context.now());
    if (kind !== 'commit') return;
    const message = `${name} has not committed ${partition!.name} for two minutes, so its commits do not show whether it recovers. Add a flow`;
    this.#context.findings.warnings.add('recovery-not-checked', service, message);
  }

  /**
   * Records the work that was still unfinished when the wait for recovery from `fault` timed out.
   * Each item is a possible violation, which `conclude` and `compare` decide later.
   */
  ranOut(all: readonly Work[], fault: Disturbance, waitedUs: Micros): void {
    const atUs = this.#context.now();
    this.#suspects = all.map((work) => this.#suspectOf({ work, fault, atUs, waitedUs }));
    this.#late.clear();
    this.#lateUnlessFiltered.clear();
  }

  /** Records work that is unfinished after its service's `catchUpWithinMs`. Call on each poll. */
  exceeded(all: readonly Work[], fault: Disturbance, waitedUs: Micros): void {
    for (const work of all) {
      const look = { work, fault, atUs: this.#context.now(), waitedUs };
      if (work.lane?.filter)
        getOrCreate(this.#lateUnlessFiltered, work.lane.filter, () => new Map()).set(
          `${work.name} ${fault.fromUs}`,
          look,
        );
      else this.#noteLate(look);
    }
  }

  #noteLate(look: Look): void {
    const { name, lane } = look.work;
    if (microsToMs(look.waitedUs) <= (this.#late.get(name)?.waitedMs ?? 0)) return;
    const suspect = this.#suspectOf(look);
    if (lane === undefined || suspect.unserved >= leastUnserved) this.#late.set(name, suspect);
  }

  /**
   * Records which flows with a `filter` exceeded `catchUpWithinMs`. This runs after the load,
   * because only then has the filter determined which inputs needed an output.
   */
  #noteLateFiltered(): void {
    if (this.#lateUnlessFiltered.size === 0) return;
    const lanes = lanesOfFlows(this.#subjects);
    for (const look of this.#lateUnlessFiltered.values().flatMap((looks) => looks.values())) {
      const { work, atUs } = look;
      const whole = lanes.find(
        ({ name, filter }) => name === work.name && filter === work.lane!.filter,
      );
      const lane = whole && laneAt(whole, atUs);
      const limitUs = msToMicros(this.#context.machines[work.service]!.catchUpWithinMs!);
      if (lane && atUs - (unservedIn(lane)[0]?.atUs ?? atUs) > limitUs)
        this.#noteLate({ ...look, work: { ...work, lane } });
    }
  }

  #suspectOf(look: Look): Suspect {
    const { work, atUs, waitedUs } = look;
    return {
      ...work,
      unserved: work.lane ? unservedIn(work.lane).filter((one) => !one.awaitsFilter).length : 0,
      hasDriedUp: atUs - (work.lane?.inputs.at(-1)?.atUs ?? 0) > usualUs,
      waitedMs: Math.floor(microsToMs(waitedUs) / 1_000) * 1_000,
      tell: captured(() => this.#storyOf(look)),
    };
  }

  beforeStop(): void {
    const absent = this.#absentInstances().map(({ name }) => name);
    this.#final = { atUs: this.#context.now(), absent };
  }

  /**
   * At the end of the trial, drops the suspected recovery failures that have too few waiting inputs
   * as evidence, or that another violation already covers (`isReported` returns true).
   */
  conclude(isReported: (work: Work) => boolean): void {
    if (this.#suspects.length === 0)
      noteUndecidedRoutes(this.#context, lanesOfRoutes(this.#context));
    this.#noteResumed();
    this.#noteLateFiltered();
    for (const one of this.#late.values()) if (isReported(one)) this.#late.delete(one.name);
    const open = this.#suspects.filter((one) => !isReported(one));
    this.#suspects = open.filter(
      ({ kind, unserved }) => kind === 'instance' || unserved >= leastUnserved,
    );
    if (open[0] && this.#suspects.length === 0)
      this.#warn(open[0], 'If it needs longer, raise catchUpWithinMs');
  }

  #noteResumed(): void {
    if (this.givenUpUs.size === 0) return;
    for (const one of destinationsOf(this.#context, this.#subjects.readEnds.length > 0))
      noteResumed(this.#context, one, this.givenUpUs.get(one.name) ?? Infinity);
  }

  /**
   * Reports a violation for each suspected recovery failure that does not also occur without
   * faults. `control` is the same check in a rerun of the trial without faults.
   */
  compare(control: RecoveryCheck): void {
    const suspects = this.#suspects;
    this.#suspects = [];
    const proven = suspects.filter((one) => control.#worked(one));
    if (suspects[0] && proven.length === 0)
      this.#warn(suspects[0], 'It also stops or holds inputs back without faults');
    for (const { service, kind: cause, name: what, unserved, waitedMs, tell } of proven)
      this.#context.findings.violation(
        serviceRecovers,
        { service, cause, what, unserved, waitedMs },
        tell,
      );
    const late = [...this.#late.values()].filter((one) => control.#worked(one));
    this.#late.clear();
    for (const [service, [first]] of Map.groupBy(late, (one) => one.service)) {
      const { kind, name, unserved, waitedMs, tell } = first!;
      const what = kind === 'partition' ? `the consumer of ${name}` : name;
      const limitMs = this.#context.machines[service]!.catchUpWithinMs!;
      const about = { service, cause: 'too-slow', what, unserved, waitedMs, limitMs };
      this.#context.findings.violation(serviceRecovers, about, tell);
    }
  }

  /**
   * Whether the suspected route, flow or instance worked in this run. Call it on the check of the
   * run without faults. Returns false if even this run held back at least half as many inputs as
   * the run with faults, because the service may just be waiting for a full batch.
   */
  #worked({ kind, name, unserved, hasDriedUp }: Suspect): boolean {
    if (this.#final === null) return false;
    if (kind === 'instance') return !this.#final.absent.includes(name);
    const lanes = [...lanesOfRoutes(this.#context), ...lanesOfFlows(this.#subjects)];
    const lane = lanes.find((one) => one.name === name);
    if (lane === undefined) return true;
    const batch = kind === 'flow' ? largestBatchIn(lane, hasDriedUp) : 0;
    return Math.max(batch, unservedIn(lane, this.#final.atUs).length) < unserved / 2;
  }

  #warn({ service, name, waitedMs }: Suspect, why: string): void {
    const message = `${name} did not work for ${waitedMs / 1_000} s, so no further fault was injected. ${why}`;
    this.#context.findings.warnings.add('faults-left-out', service, message, 1, name);
  }

  #storyOf({ work: { machine, lane }, fault: last, atUs }: Look): Narrated {
    const { processes, disturbances } = this.#context;
    const story = new Story(this.#context);
    const waiting = lane ? unservedIn(lane) : [];
    const served = lane?.inputs.at(-waiting.length - 1);
    for (const input of [served, waiting[0], waiting.at(-1)]) input?.tell(story);
    const first = (waiting[0] && disturbances(0, waiting[0].atUs).at(-1)) ?? last;
    for (const fault of [first, last]) story.fault(fault);
    const holder = processes.on(machine).findLast(({ startedUs }) => startedUs <= atUs)!;
    story.thrown(holder, first.fromUs, atUs);
    if (lane?.kind !== 'route') story.waited(holder, first.fromUs, last.fromUs + 1_000_000);
    story.output(holder, first.fromUs);
    return { story };
  }
}
