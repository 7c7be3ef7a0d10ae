/**
 * Finds records that only look like outputs. A fixture's record was there before any service ran.
 * An early one was written before the load sent its input, as by a service that loads an old file.
 */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context.ts';
import { loadMachine } from '../load/pace.ts';
import type { ServiceProcess } from '../machines/processes.ts';
import type { Item } from './end.ts';
import { nameOfEnds } from './ends.ts';
import { byId } from './match.ts';

type Context = Pick<ServiceContext, 'processes' | 'machines' | 'declared'>;

export interface OldOutputs {
  /** The fixtures that take no part in the check. */
  readonly ignored: readonly Item[];
  /** Set if a fixture is the only output of an input. No other check can then be trusted. */
  readonly onlyFixture?: string;
  /** Set if an input has only early outputs, which could hide its loss. */
  readonly onlyEarly?: string;
}

const ownProcesses = ({ processes, machines, declared }: Context): ServiceProcess[] =>
  processes.all.filter(({ service }) => !declared.has(service) && !machines[service]?.setUp);

const startUsOf = (context: Context): Micros => ownProcesses(context)[0]?.startedUs ?? 0;

const sinceUsOf = (output: Item): Micros =>
  output.origin.machine === loadMachine
    ? Infinity
    : (output.end.source.unchangedSinceUs?.(output) ?? Infinity);

/** Returns whether an output has been unchanged since before the services started. */
export function fixtureTest(context: Context): (output: Item) => boolean {
  const startUs = startUsOf(context);
  const own = new Set(ownProcesses(context).map(({ machine }) => machine));
  return (output) => sinceUsOf(output) <= startUs && !own.has(output.origin.machine);
}

const isFromLoad = ({ origin, sentUs }: Item): boolean =>
  origin.machine === loadMachine || sentUs !== undefined;

/** `outputs` are those of one destination, with the dead letters. */
export function oldOutputsOf(
  context: Context,
  inputs: readonly Item[],
  outputs: readonly Item[],
): OldOutputs {
  const [startUs, isFixture] = [startUsOf(context), fixtureTest(context)];
  const [inputsOf, outputsOf] = [byId(inputs), byId(outputs)];
  const isNew = (input: Item): boolean => isFromLoad(input) || input.origin.atUs > startUs;
  // A failed request may get its id only from the response to a later attempt.
  const unidentifiedUs = inputs.find((one) => one.isOptional && one.ids.length === 0)?.sentUs;
  // A service knows its own input before it commits it, so only the load's inputs have a time.
  const follows = (atUs: Micros, id: string, input: Item): boolean =>
    isFromLoad(input) &&
    atUs < Math.min(input.sentUs ?? input.origin.atUs, unidentifiedUs ?? Infinity) &&
    !input.end.source.failedWrites?.(id).some(({ origin }) => origin.atUs <= atUs);
  const firstWithOnly = (
    isOld: (output: Item, id: string) => boolean,
  ): [string, readonly Item[]] | undefined =>
    outputsOf
      .entries()
      .find(([id, same]) => inputsOf.get(id)?.some(isNew) && same.every((one) => isOld(one, id)));
  const fixture = firstWithOnly(isFixture);
  const early = firstWithOnly((output, id) =>
    inputsOf.get(id)!.every((input) => follows(sinceUsOf(output), id, input)),
  );
  // A fixture may hold an input together with its output.
  const hasOldInput = (id: string): boolean => inputsOf.get(id)?.every(isNew) === false;
  return {
    ignored: outputs.filter((one) => isFixture(one) && !one.ids.some(hasOldInput)),
    ...(fixture && {
      onlyFixture: `${nameOfEnds([fixture[1][0]!.end])} had ${fixture[0]} before the services started, which could hide a loss: remove that record from the server's data or the fixtures, or give the inputs other ids`,
    }),
    ...(early && {
      onlyEarly: `${early[1][0]!.origin.machine} wrote ${early[0]} to ${nameOfEnds([early[1][0]!.end])} before that input was sent, which could hide a loss: if an old file or a migration has that record, remove it, or give the inputs other ids`,
    }),
  };
}
