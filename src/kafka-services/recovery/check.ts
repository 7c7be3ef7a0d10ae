/**
 * Verifies that each route, flow and instance works again after a fault. It does not blame a
 * service for what also stops with the same inputs and no faults, such as a stock that runs out.
 */

import type { Micros } from '../../base/ids.ts';
import { microsToMs } from '../../base/time.ts';
import { lanesOfRoutes } from '../../dependencies/registry.ts';
import { captured, type Narrated, type Tell } from '../../services/findings/findings.ts';
import type { Disturbance } from '../../services/observed/disturbance.ts';
import { driedUpUs, largestBatchIn, unservedIn } from '../../services/recovery/lane.ts';
import { noteUndecidedRoutes } from '../../services/recovery/undecided.ts';
import { Story } from '../../services/story/story.ts';
import { serviceRecovers } from '../checks/properties.ts';
import type { KafkaContext } from '../context.ts';
import type { Lapse, Lapses } from './lapses.ts';

interface Suspect extends Lapse {
  readonly unserved: number;
  /** Its inputs had ended, so even a batch that usually fills at once may have stayed open. */
  readonly hasDriedUp: boolean;
  readonly waitedMs: number;
  readonly tell: Tell<object>;
}

/** Fewer inputs can wait in a batch that is not full, or fail by chance. */
const leastUnserved = 5;

export class RecoveryCheck {
  readonly name = 'services/recovery';
  readonly properties = [serviceRecovers];
  readonly #context: KafkaContext;
  readonly #lapses: Lapses;
  #suspects: readonly Suspect[] = [];
  /** By name, what still did not work after its service's stated `catchUpWithinMs`. */
  readonly #late = new Map<string, Suspect>();
  /** The state before the final SIGTERM, at which a service may still flush its records. */
  #final: { readonly atUs: Micros; readonly absent: readonly string[] } | null = null;

  constructor(context: KafkaContext, lapses: Lapses) {
    this.#context = context;
    this.#lapses = lapses;
  }

  get needsControl(): boolean {
    return this.#suspects.length + this.#late.size > 0 && this.#final !== null;
  }

  /** Call it when the wait for these lapses has run out. */
  ranOut(lapses: readonly Lapse[], fault: Disturbance, waitedUs: Micros): void {
    this.#suspects = lapses.map((one) => this.#suspectOf(one, fault, waitedUs));
    this.#late.clear();
  }

  /** Call it whenever these lapses are seen after the stated limit of their service. */
  exceeded(lapses: readonly Lapse[], fault: Disturbance, waitedUs: Micros): void {
    for (const lapse of lapses) {
      if (microsToMs(waitedUs) <= (this.#late.get(lapse.name)?.waitedMs ?? 0)) continue; // reported
      const suspect = this.#suspectOf(lapse, fault, waitedUs);
      if (lapse.lane === undefined || suspect.unserved >= leastUnserved)
        this.#late.set(lapse.name, suspect);
    }
  }

  #suspectOf(lapse: Lapse, fault: Disturbance, waitedUs: Micros): Suspect {
    return {
      ...lapse,
      unserved: lapse.lane ? unservedIn(lapse.lane).length : 0,
      hasDriedUp: this.#context.now() - (lapse.lane?.inputs.at(-1)?.atUs ?? 0) > driedUpUs,
      waitedMs: Math.floor(microsToMs(waitedUs) / 1_000) * 1_000,
      tell: captured(() => this.#storyOf(lapse, fault)),
    };
  }

  beforeStop(): void {
    const absent = this.#lapses.ofInstances(0).map(({ name }) => name);
    this.#final = { atUs: this.#context.now(), absent };
  }

  /** `isReported`: another violation already says that this does not work. */
  conclude(isReported: (lapse: Lapse) => boolean): void {
    if (this.#suspects.length === 0)
      noteUndecidedRoutes(this.#context, lanesOfRoutes(this.#context));
    this.#lapses.destinations.noteResumed();
    for (const one of this.#late.values()) if (isReported(one)) this.#late.delete(one.name);
    const open = this.#suspects.filter((one) => !isReported(one));
    this.#suspects = open.filter(
      ({ kind, unserved }) => kind === 'instance' || unserved >= leastUnserved,
    );
    if (open[0] && this.#suspects.length === 0)
      this.#warn(open[0], 'If it needs longer, raise catchUpWithinMs');
  }

  /** `control` is this check in the run without faults. */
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
   * Called on the control: whether the suspect worked without faults. Returns false if the control
   * held back at least half as many inputs, because the suspect may only wait for a full batch.
   */
  #worked({ kind, name, unserved, hasDriedUp }: Suspect): boolean {
    if (this.#final === null) return false;
    if (kind === 'instance') return !this.#final.absent.includes(name);
    const lane = this.#lapses.lanes.find((one) => one.name === name);
    if (lane === undefined) return true;
    const batch = kind === 'flow' ? largestBatchIn(lane, hasDriedUp) : 0;
    return Math.max(batch, unservedIn(lane, this.#final.atUs).length) < unserved / 2;
  }

  #warn({ service, name, waitedMs }: Suspect, why: string): void {
    const message = `${name} did not work for ${waitedMs / 1_000} s, so no further fault was injected. ${why}`;
    this.#context.findings.warnings.add('faults-left-out', service, message, 1, name);
  }

  #storyOf({ machine, lane }: Lapse, last: Disturbance): Narrated {
    const { processes, disturbances, now } = this.#context;
    const story = new Story(this.#context);
    const waiting = lane ? unservedIn(lane) : [];
    const served = lane?.inputs.at(-waiting.length - 1);
    for (const input of [served, waiting[0], waiting.at(-1)]) input?.tell(story);
    const first = (waiting[0] && disturbances(0, waiting[0].atUs).at(-1)) ?? last;
    for (const fault of [first, last]) story.fault(fault);
    const holder = processes.on(machine).at(-1)!;
    story.thrown(holder, first.fromUs, now());
    if (lane?.kind !== 'route') story.waited(holder, first.fromUs, last.fromUs + 1_000_000);
    story.output(holder, first.fromUs);
    return { story };
  }
}
