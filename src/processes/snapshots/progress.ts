/**
 * Decides when the steps of a start-up run, and which is the last. It uses only the steps so far,
 * so a stored start-up has the same times in every trial.
 */

import type { Micros } from '../../base/ids.ts';
import { beatUs } from '../../services/commands/snapshots.ts';
import type { Message } from '../virtual/link.ts';
import { has, isUnrepeatable, longestStepUs, type Outcome } from './step.ts';

/** Requests leave on a beat, and most responses have come after this time. */
const responsesWithinUs = 15_000;
/** A program that has waited for this long, without any traffic, has started or is held up. */
const quietUs = 250_000;
/** The limits for a program that never becomes quiet: in all, and after a `listen` or a client. */
const [longestUs, afterListenUs, afterClientUs] = [15_000_000, 2_000_000, 200_000];

const isTraffic = ({ type, id }: Message): boolean =>
  /^(connect|open|dns|ask|permit)$/.test(type) || (/^(data|end|close)$/.test(type) && id !== 0);

export const nextBeat = (timeUs: Micros): Micros => Math.ceil(timeUs / beatUs) * beatUs;

export interface Progress {
  /** When the outputs of the last step leave. */
  readonly sendUs: Micros;
  /** When the next step runs, unless an input comes before. */
  readonly dueUs: Micros;
  /** The earliest time at which an input of the network makes the next step run. */
  readonly inputsUs: Micros;
  readonly isOver: boolean;
  readonly wantsImage: boolean;
  readonly endUs: Micros;
  readonly limitUs: Micros;
  readonly waitedUs: Micros;
  readonly hasConnected: boolean;
  readonly hasClient: boolean;
  /** The connections, and the resolver's ports, on which the program was the last to write. */
  readonly awaited: ReadonlySet<number>;
}

export const beforeStart: Progress = {
  sendUs: 0,
  dueUs: 0,
  inputsUs: 0,
  isOver: false,
  wantsImage: false,
  endUs: 0,
  limitUs: longestUs,
  waitedUs: 0,
  hasConnected: false,
  hasClient: false,
  awaited: new Set(),
};

export function progressAfter(
  before: Progress,
  atUs: Micros,
  inputs: readonly Message[],
  outcome: Outcome,
): Progress {
  const { outputs, endUs, nextUs } = outcome;
  const awaited = new Set(before.awaited);
  for (const { type, id } of inputs) if (type !== 'permit') awaited.delete(id);
  for (const { type, id } of outputs) {
    if (type === 'connect' || type === 'dns' || (type === 'data' && id !== 0)) awaited.add(id);
    if (type === 'close') awaited.delete(id);
  }
  const [asks, sends] = [has(outcome, 'ask'), outputs.some(isTraffic)];
  const waitedUs = sends || inputs.some(isTraffic) ? 0 : before.waitedUs + atUs - before.endUs;
  const hasClient = before.hasClient || has(outcome, 'client');
  const limitUs = Math.min(
    before.limitUs,
    has(outcome, 'listen') ? endUs + afterListenUs : Infinity,
    has(outcome, 'client') ? endUs + afterClientUs : Infinity,
  );
  const isQuiet = waitedUs >= quietUs;
  const hasStarted = !asks && (endUs >= limitUs || (awaited.size === 0 && (hasClient || isQuiet)));
  const isCutOff = isQuiet || endUs - atUs >= longestStepUs || endUs >= limitUs + longestStepUs;
  const hasEnded = has(outcome, 'exit') || isUnrepeatable(outcome);
  const isFirstConnect = !before.hasConnected && has(outcome, 'connect');
  const sendUs = sends && !asks ? nextBeat(endUs) : endUs;
  // While a response may be on its way, no timer of the program starts a step.
  const inputsUs = sends ? sendUs + responsesWithinUs : Math.max(before.inputsUs, endUs);
  const wakeUs = Math.min(nextUs < 0 ? Infinity : nextUs, endUs + quietUs - waitedUs);
  return {
    sendUs,
    dueUs: Math.max(inputsUs, wakeUs),
    inputsUs,
    isOver: hasStarted || isCutOff || hasEnded,
    wantsImage: !hasEnded && (hasStarted || (isFirstConnect && !asks)),
    endUs,
    limitUs,
    waitedUs,
    hasConnected: before.hasConnected || isFirstConnect,
    hasClient,
    awaited,
  };
}
