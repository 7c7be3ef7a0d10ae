/** Compares what the inputs of one service wrote in a trial and in its control. */

import type { Excuse } from '../../harness/check/excuse.ts';
import { keyOfSite } from '../../services/story/journey/effects.ts';
import { dependsOnOrder, handledOtherwise, secondaryWrite } from '../checks/excuses.ts';
import type { Input } from './inputs.ts';
import { delayOf, type Interruption } from './interruption.ts';
import type { Attempt } from './writes.ts';

/** A write that an input causes without faults, and did not cause in the trial. */
export interface Difference {
  readonly input: Input;
  readonly missing: Attempt;
  readonly interruption: Interruption | null;
  readonly excuse: Excuse | null;
}

export const writesOf = ({ attempts }: Input): Attempt[] => attempts.filter(({ isDone }) => isDone);

export const writeTo = (input: Input, to: string | null): Attempt | undefined =>
  input.attempts.find((one) => one.isDone && one.to === to);

export const destinationsOf = (inputs: readonly Input[]): string[] => [
  ...new Set(inputs.flatMap(writesOf).map(({ to }) => to!)),
];

/** Both lists are in order of time, and have only inputs that were released. */
export function differencesOf(
  inputs: readonly Input[],
  control: readonly Input[],
  interruptionOf: (input: Input, delayUs: number) => Interruption | null,
): Difference[] {
  const byNumber = new Map(control.map((one) => [one.number, one]));
  const lineOf = ({ to, origin }: Attempt): string => `${to} ${keyOfSite(origin.site)}`;
  const usualLines = new Set(control.flatMap(writesOf).map(lineOf));
  const ofServices = control.filter(({ number }) => number === undefined);
  return destinationsOf(control).flatMap((to) => {
    // A record that a service wrote differs between runs, so it counts only if all behave alike.
    const isUniform = ofServices.every((one) => writeTo(one, to));
    const twinOf = ({ number }: Input): Input | undefined =>
      number !== undefined || isUniform ? byNumber.get(number) : undefined;
    // The last inputs of a run may have had no time for a delayed write.
    const settled = (all: readonly Input[]): Set<Input | undefined> =>
      new Set(all.slice(0, all.findLastIndex((one) => writeTo(one, to)) + 1));
    const [here, there, delayUs] = [settled(inputs), settled(control), delayOf(control, to)];
    const found = inputs.flatMap((input) => {
      const twin = twinOf(input);
      const missing = twin && !writeTo(input, to) && writeTo(twin, to);
      return missing ? { input, twin, missing, interruption: interruptionOf(input, delayUs) } : [];
    });
    const gained = inputs.filter(
      (one) => there.has(twinOf(one)) && writeTo(one, to) && !writeTo(twinOf(one)!, to),
    ).length;
    const skipped = found.filter((one) => one.interruption === null && here.has(one.input)).length;
    const interrupted = found.filter(({ interruption }) => interruption !== null).length;
    // An input that attempted the write did not skip it. Only another input can have made it up.
    const varies = ({ attempts }: Input): boolean =>
      interrupted <= gained + (attempts.some((one) => one.to === to) ? 0 : skipped);
    return found.map(({ twin, ...difference }): Difference => {
      const { input, missing, interruption } = difference;
      const isOther = (one: Attempt): boolean =>
        !one.isSecondary &&
        (!writeTo(twin, one.to) || (one.origin.site !== undefined && !usualLines.has(lineOf(one))));
      const excuses: [boolean, Excuse][] = [
        [
          missing.isSecondary === true && writesOf(twin).some((one) => !one.isSecondary),
          secondaryWrite,
        ],
        [writesOf(input).some(isOther), handledOtherwise],
        [interruption === null || varies(input), dependsOnOrder],
      ];
      return { ...difference, excuse: excuses.find(([applies]) => applies)?.[1] ?? null };
    });
  });
}
