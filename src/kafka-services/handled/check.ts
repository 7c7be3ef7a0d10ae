/**
 * Verifies that an input which a service has committed or accepted caused a write to each
 * destination that it writes to without faults. It does not verify the number, the order or the
 * content of those writes, or what happens without faults.
 */

import type { Micros } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { secondsToMicros } from '../../base/time.ts';
import { noCase, reported } from '../../harness/check/exit.ts';
import { type EffectRow, isAttempt, isKept } from '../../services/effects/table/row.ts';
import { tableOf } from '../../services/effects/table/table.ts';
import type { LoadState } from '../../services/load/pace.ts';
import { awaitsTimer, processesOf } from '../../services/recovery/timers.ts';
import { noCounterpart } from '../checks/excuses.ts';
import { inputHandled } from '../checks/properties.ts';
import type { KafkaContext } from '../context.ts';
import type { Handled } from './declare.ts';
import {
  type Difference,
  destinationsOf,
  differencesOf,
  writesOf,
  writeTo,
} from './differences.ts';
import { addAttempts, type Input, recordsOf, requestsOf } from './inputs.ts';
import {
  delayOf,
  endDuring,
  hasError,
  interruptionOf,
  isArchived,
  shutdownOf,
  skippedAfterError,
} from './interruption.ts';
import { checkSharedGroups } from './shared-group.ts';
import { storyOf } from './story.ts';

/** Longer than the usual intervals of an outbox relay and of automatic commits. */
const quietUs = secondsToMicros(11);
const readEveryUs = secondsToMicros(3);

/** How many inputs were committed or accepted, how many of them caused a write, and where. */
export interface HandledSummary {
  readonly from: string;
  readonly released: number;
  readonly writing: number;
  readonly to: readonly string[];
}

export class HandledCheck {
  readonly name: string;
  readonly properties = [inputHandled];
  /** Set by `conclude` if an input may lack a write. `compare` then decides. */
  needsControl = false;
  readonly #context: KafkaContext;
  readonly #declared: Handled;
  readonly #load: LoadState;
  readonly #from: string;
  /** By service, the inputs that it has released. */
  #inputs = new Map<string, Input[]>();
  /** Where services wrote after they had received their first input. */
  #written: string[] = [];
  /** The services that received an input. */
  receivers: string[] = [];
  #cutoffUs: Micros = 0;
  #last = { readUs: -Infinity, changedUs: 0, lacking: -1, isWaiting: false };

  constructor(context: KafkaContext, declared: Handled, load: LoadState) {
    const { name, from } = declared;
    this.#from = typeof from === 'string' ? from : from.http;
    this.name = `handled ${name ?? this.#from}`;
    this.#context = context;
    this.#declared = declared;
    this.#load = load;
  }

  /** It cannot know which inputs need a write, so it adds none to a round of catching up. */
  requireInputs(): number {
    this.#cutoffUs = this.#context.now();
    return 0;
  }

  /** The result of the last `observe`. */
  isWaiting(): boolean {
    return this.#last.isWaiting;
  }

  /** It waits while writes still arrive, and for as long as it may if an input was interrupted. */
  observe(): void {
    const readUs = this.#context.now();
    // Reading takes every event, so it becomes rarer while nothing changes.
    const everyUs = Math.max(readEveryUs, this.#last.readUs - this.#last.changedUs);
    if (readUs - this.#last.readUs < everyUs) return noCase;
    this.#read();
    const lacking = this.#lacking();
    const changedUs = lacking.length === this.#last.lacking ? this.#last.changedUs : readUs;
    const mayWrite =
      (lacking.length > 0 || this.#inputs.size === 0) && readUs - changedUs < quietUs;
    const isWaiting =
      mayWrite || lacking.some(([input, delayUs]) => this.#interruptionOf(input, delayUs));
    this.#last = { readUs, changedUs, lacking: lacking.length, isWaiting };
  }

  /** `isBlocked`: another violation already explains what this service has lost. */
  conclude(isBlocked: (service: string, cause: string) => boolean): void {
    this.#read();
    if (this.#whyUnchecked === null) {
      atRisk(inputHandled);
      this.receivers.forEach(this.#warnIfUnchecked);
      checkSharedGroups(this.#context, this.#from, this.#inputs, isBlocked);
    }
    const isSuspect = (input: Input): boolean =>
      input.attempts.some(({ to }) => to !== null && !writeTo(input, to));
    const open = [
      ...this.#lacking().map(([input]) => input),
      ...[...this.#inputs.values()].flat().filter(isSuspect),
    ];
    this.needsControl =
      this.#whyUnchecked !== null || open.some(({ service }) => !isBlocked(service, 'unhandled'));
  }

  /** `control` is this check in the run without faults. */
  compare(control: HandledCheck | undefined): void {
    this.needsControl = false;
    const why =
      this.#inputs.size === 0 || control === undefined ? this.#whyUnchecked : control.#whyUnchecked;
    if (why !== null || control === undefined) {
      const where = this.#whyUnchecked === null ? 'without faults, ' : '';
      this.#context.findings.inconclusive.push(
        `${this.name}: ${where}${why ?? 'no service started'}, so nothing was checked`,
      );
      return reported;
    }
    for (const [service, inputs] of this.#inputs)
      this.#report(
        service,
        differencesOf(inputs, control.#inputs.get(service) ?? [], this.#interruptionOf, (to) => {
          const skipped = new Set(skippedAfterError(this.#context, inputs, to));
          return (input) =>
            shutdownOf(this.#context, input, inputs, this.#cutoffUs) ??
            (skipped.has(input) ? 'error' : null);
        }),
      );
  }

  /** Call it after `conclude`. */
  get summary(): HandledSummary {
    const all = [...this.#inputs.values()].flat();
    const writing = all.filter((one) => writesOf(one).length > 0).length;
    return { from: this.#from, released: all.length, writing, to: this.#destinations };
  }

  get #destinations(): string[] {
    return destinationsOf([...this.#inputs.values()].flat());
  }

  get #whyUnchecked(): string | null {
    if (this.#inputs.size === 0) return 'no service committed or accepted an input';
    if (this.#destinations.length > 0) return null;
    if (this.#written.length === 0) return 'no input caused a write';
    return `no write to ${this.#written.slice(0, 3).join(' or ')} could be matched to an input by a value that only this input has`;
  }

  readonly #interruptionOf = (
    input: Input,
    delayUs: Micros,
    missing?: EffectRow,
  ): ReturnType<typeof interruptionOf> =>
    interruptionOf(this.#context, input, delayUs, this.#cutoffUs) ??
    (missing ? endDuring(this.#context, input, missing, this.#cutoffUs) : null);

  readonly #warnIfUnchecked = (service: string): void => {
    const own = this.#inputs.get(service);
    const why = own ? 'no write was matched to its inputs' : 'it committed or accepted no input';
    const message = `${this.name} could not check ${service}: ${why}`;
    if (destinationsOf(own ?? []).length === 0)
      this.#context.findings.warnings.add('service-not-checked', service, message, 1, this.name);
  };

  #report(service: string, differences: readonly Difference[]): void {
    const { findings } = this.#context;
    for (const { input, missing, excuse } of differences)
      if (excuse !== null)
        findings.warnings.add(
          excuse,
          this.name,
          excuse === noCounterpart
            ? `${input.label} did not reach ${missing.to}, and has no counterpart without faults`
            : `${input.label} reaches ${missing.to} only without faults`,
          1,
          missing.to!,
        );
    const unexcused = differences.filter(({ excuse }) => excuse === null);
    const lost = unexcused.filter((one) => this.#unreadAt(one) === undefined);
    for (const one of unexcused.filter((other) => this.#unreadAt(other)).slice(0, 1))
      findings.inconclusive.push(
        `${this.name}: ${one.input.label} may or may not have reached ${one.missing.to}: ${this.#unreadAt(one)}`,
      );
    // A timer cannot retry what a process held in its memory when it ended.
    const mayCome = ({ interruption }: Difference): boolean =>
      interruption === 'error' && awaitsTimer(this.#context, processesOf(this.#context, service));
    for (const first of lost.filter((one) => !mayCome(one)).slice(0, 1)) {
      const { input, missing, interruption } = first;
      const cause =
        interruption !== 'error' ? 'process-ended' : hasError(input) ? 'error' : 'fault';
      const count = lost.filter((one) => one.missing.to === missing.to).length;
      const about = {
        service,
        cause: isArchived(input) ? input.release!.ending! : cause,
        from: this.#from,
        input: input.label,
        to: missing.to!,
        count,
      };
      findings.violation(inputHandled, about, () => ({ story: storyOf(this.#context, first) }));
    }
  }

  /** Why the server of a missing write may have got that write unseen. */
  #unreadAt({ missing: { stored, call } }: Difference): string | undefined {
    const { kind, name } = stored?.store ?? { kind: 'dependency', name: call?.server };
    return this.#context.effects.writes.stores.get(`${kind} ${name}`)?.unread;
  }

  /** The inputs that have no write or lack one that another has, with its usual delay. */
  #lacking(): [input: Input, delayUs: Micros][] {
    return [...this.#inputs.values()].flatMap((inputs) => {
      const all = destinationsOf(inputs);
      // A service that writes nothing beside one that does is no reason to wait.
      if (all.length === 0 && this.#destinations.length > 0)
        return inputs.filter(hasError).map((one): [Input, Micros] => [one, -1]);
      return (all.length === 0 ? [''] : all).flatMap((to) => {
        const delayUs = delayOf(inputs, to);
        return inputs.flatMap((one): [Input, Micros][] =>
          writeTo(one, to) ? [] : [[one, delayUs]],
        );
      });
    });
  }

  #read(): void {
    const [context, { from, except = [] }] = [this.#context, this.#declared];
    const inputs =
      typeof from === 'string'
        ? recordsOf(context, from, this.#load.numbers)
        : requestsOf(context, from.http);
    const attempts = tableOf(context).filter((one) => isAttempt(one) && !except.includes(one.to!));
    addAttempts(context, inputs, attempts);
    const firstUs = new Map(inputs.toReversed().map((one) => [one.service, one.receipts[0]!.atUs]));
    this.receivers = [...firstUs.keys()].sort();
    const later = attempts
      .filter(isKept)
      .filter(
        ({ origin }) =>
          origin.atUs >= (firstUs.get(context.processes.of(origin)?.service ?? '') ?? Infinity),
      );
    this.#written = [...new Set(later.map(({ to }) => to!))];
    this.#inputs = Map.groupBy(
      inputs.filter(({ release }) => release),
      ({ service }) => service,
    );
  }
}
