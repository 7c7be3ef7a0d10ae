/**
 * Tells the outputs of a trial from records that only look like them. A `fixture` has been
 * unchanged since before any service ran. An `early` record was written before its input was sent,
 * as by a service that loads an old file. Neither shows that an input of the trial has arrived.
 */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context/context.ts';
import type { ById, Item } from '../context/end.ts';
import { nameOfEnds } from '../declared/ends.ts';
import { loadMachine } from '../load/pace.ts';
import { byId } from './match.ts';

export type Age = 'fixture' | 'early' | 'new';

type Context = Pick<ServiceContext, 'processes' | 'machines' | 'declared'>;

const isFromLoad = ({ origin, sentUs }: Item): boolean =>
  origin.machine === loadMachine || sentUs !== undefined;

/** A row of the load is new even as an output, because a trigger may have written it. */
const sinceUsOf = (output: Item): Micros =>
  output.origin.machine === loadMachine && output.end.kind !== 'topic'
    ? Infinity
    : (output.end.source.unchangedSinceUs?.(output) ?? Infinity);

export class Ages {
  readonly #processes: Context['processes'];
  readonly #startUs: Micros;
  readonly #loadUs: Micros;
  /** The machines of the services. */
  readonly #own: ReadonlySet<string>;
  readonly #inputs: ById;
  /** The time of the first failed request without an id. A later attempt may give it any id. */
  readonly #unidentifiedUs: Micros;

  /** Before `loadUs`, the load has sent nothing. */
  constructor({ processes, machines, declared }: Context, inputs: readonly Item[], loadUs = 0) {
    const own = processes.all.filter(
      ({ service }) => !declared.has(service) && !machines[service]?.setUp,
    );
    this.#processes = processes;
    this.#loadUs = loadUs;
    this.#startUs = own[0]?.startedUs ?? 0;
    this.#own = new Set(own.map(({ machine }) => machine));
    this.#inputs = byId(inputs);
    const unidentified = inputs.find((one) => one.isOptional && one.ids.length === 0);
    this.#unidentifiedUs = unidentified?.sentUs ?? Infinity;
  }

  isFixture(output: Item): boolean {
    return sinceUsOf(output) <= this.#startUs && !this.#own.has(output.origin.machine);
  }

  /** False for an input that a fixture holds. */
  isNewInput(input: Item): boolean {
    return isFromLoad(input) || input.origin.atUs > this.#startUs;
  }

  of(output: Item, id: string): Age {
    if (this.isFixture(output)) return 'fixture';
    const atUs = sinceUsOf(output);
    const isLater = (input: Item): boolean =>
      atUs < Math.min(input.sentUs ?? input.origin.atUs, this.#unidentifiedUs) &&
      (isFromLoad(input) || this.#mustFollow(output, input)) &&
      !input.end.source.failedWrites?.(id).some(({ origin }) => origin.atUs <= atUs);
    return this.#inputs.get(id)?.every(isLater) ? 'early' : 'new';
  }

  /**
   * Whether an output must follow an input that a service has written. Two effects of one record
   * may come in either order. They are no such pair if the load began between them, or if the
   * output's service consumes the input.
   */
  #mustFollow(output: Item, input: Item): boolean {
    const serviceOf = ({ origin }: Item): string | undefined => this.#processes.of(origin)?.service;
    const service = serviceOf(output);
    if (service === undefined || service === serviceOf(input)) return false;
    if (sinceUsOf(output) < this.#loadUs && this.#loadUs < input.origin.atUs) return true;
    const atEnd = { ...output.origin, atUs: Infinity };
    return input.end.source.deliveryBefore?.(input, service, atEnd) !== undefined;
  }

  /** The records that the trial's inputs can have caused. */
  caused(records: ById): ById {
    return only(records, (one, id) => this.of(one, id) === 'new');
  }

  /** The records that count for duplicates. A fixture counts only if its input is a fixture too. */
  copies(records: ById): ById {
    const hasOldInput = (id: string): boolean =>
      this.#inputs.get(id)?.some((input) => !this.isNewInput(input)) === true;
    return only(records, (one, id) => !this.isFixture(one) || hasOldInput(id));
  }

  /** Why an old record does not show that the input `id` has arrived. */
  doubtAbout(output: Item, id: string): string {
    const end = nameOfEnds([output.end]);
    const what = this.isFixture(output)
      ? `${end} had ${id} before the services started`
      : `${output.origin.machine} wrote ${id} to ${end} before that input was sent`;
    return `${what}, which could hide a loss`;
  }
}

function only(records: ById, isKept: (record: Item, id: string) => boolean): ById {
  const kept = records
    .entries()
    .map(([id, all]): [string, Item[]] => [id, all.filter((one) => isKept(one, id))]);
  return new Map(kept.filter(([, all]) => all.length > 0));
}
