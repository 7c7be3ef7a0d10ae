/**
 * Finds records that only look like outputs: they were there before any service ran, or before the
 * load sent their input. A fixture has such records, and so has a service that loads an old file.
 */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context.ts';
import { loadMachine } from '../load/pace.ts';
import type { Item } from './end.ts';
import { nameOfEnds } from './ends.ts';
import { byId } from './match.ts';

export interface OldOutputs {
  readonly old: ReadonlySet<Item>;
  /** Set if an input has only old outputs, which could hide its loss. */
  readonly problem: string | null;
}

const isFromLoad = ({ origin, sentUs }: Item): boolean =>
  origin.machine === loadMachine || sentUs !== undefined;

export function oldOutputsOf(
  { processes, machines, declared }: ServiceContext,
  inputs: readonly Item[],
  outputs: readonly Item[],
): OldOutputs {
  const first = processes.all.find(
    ({ service }) => !declared.has(service) && !machines[service]?.setUp,
  );
  const startUs = first?.startedUs ?? 0;
  const inputsOf = byId(inputs);
  // A failed request may get its id only from the response to a later attempt.
  const unidentifiedUs = inputs.find((one) => one.isOptional && one.ids.length === 0)?.sentUs;
  // A service may write an output before it commits the input that it has made itself.
  const timeOf = (input: Item): Micros =>
    isFromLoad(input) ? (input.sentUs ?? input.origin.atUs) : startUs;
  const precedes = (atUs: Micros, id: string): boolean =>
    inputsOf
      .get(id)
      ?.every(
        (input) =>
          atUs < Math.min(timeOf(input), unidentifiedUs ?? Infinity) &&
          !input.end.source.failedWrites?.(id).some(({ origin }) => origin.atUs <= atUs),
      ) === true;
  const isOld = (output: Item): boolean => {
    const sinceUs = output.end.source.unchangedSinceUs?.(output);
    if (sinceUs === undefined || output.origin.machine === loadMachine) return false;
    const { ids } = output;
    return sinceUs <= startUs || (ids.length > 0 && ids.every((id) => precedes(sinceUs, id)));
  };
  const old = new Set(outputs.filter(isOld));
  if (old.size === 0) return { old, problem: null };
  // A fixture may hold an input together with its output.
  const isNew = (input: Item): boolean => isFromLoad(input) || input.origin.atUs > startUs;
  for (const [end, items] of Map.groupBy(outputs, ({ end }) => end))
    for (const [id, same] of byId(items))
      if (same.every((one) => old.has(one)) && inputsOf.get(id)?.some(isNew)) {
        const problem = `${nameOfEnds([end])} had ${id} before its input was sent, which could hide a loss: remove that record from the fixtures or the project's files, or give the inputs other ids`;
        return { old, problem };
      }
  return { old, problem: null };
}
