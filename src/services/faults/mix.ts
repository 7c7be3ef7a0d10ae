/**
 * Generates the service mix. Each seed uses its own subset of the parts, because one kind of fault
 * hides others: a service that keeps crashing never shows what it does with a failed request.
 */

import { drawOne } from '../../base/draw.ts';
import type { RandomStream } from '../../host/random.ts';
import type { HasMachines } from '../machines/schema.ts';
import { dependenciesOf, ownMachinesOf } from '../machines/schema.ts';
import type { MixPart, Pattern, PatternFault } from './patterns.ts';
import {
  delaysOf,
  deploy,
  isLeftOut,
  lateStart,
  outagesOf,
  scaleOut,
  serviceParts,
} from './patterns.ts';

export interface Mix extends HasMachines {
  readonly everyMs: number;
  readonly without?: readonly string[] | undefined;
  readonly chaosMs: number;
  /** The instances that must run before the load can start. */
  readonly needed: readonly string[];
  /** What the load and the messaging system add. */
  readonly parts: readonly MixPart[];
  /** The parts that this seed uses. If there are none, it chooses. */
  readonly only: readonly string[];
}

/** After a crash, a group does nothing until the session has timed out, which takes up to 45 s. */
const mostWaitMs = 50_000;

export function generateMix(given: Mix, random: RandomStream): PatternFault[] {
  const { machines, everyMs, chaosMs, needed, only, without = [] } = given;
  const services = new Map([...ownMachinesOf(given)].filter(([name]) => !machines[name]!.setUp));
  const names = [...services.keys()];
  const between = (least: number, most: number): number => least + random.int(most - least + 1);
  const planned: PatternFault[] = [];
  let atMs = 0;
  const add = (pattern: Pattern, service: string, rest: number): void => {
    const faults = pattern({ random, service, instances: services.get(service) ?? [], between });
    planned.push(...faults.flatMap((one) => placed(one, atMs + (one.atMs ?? 0), chaosMs)));
    const lengthMs = Math.max(...faults.map((one) => (one.atMs ?? 0) + one.durationMs));
    // At a higher rate than the default, the next fault does not wait for the end of this one.
    const restMs = rest * everyMs * (0.5 + random.next());
    atMs += Math.ceil(restMs + lengthMs * Math.min(1, everyMs / 6_000));
  };

  const deployed = names.filter((name) => machines[name]!.previousEntry !== undefined);
  for (const [name, instances] of deployed.length > 0 ? [] : services) {
    const uses = (part: string): boolean =>
      atMs === 0 &&
      !without.includes(part) &&
      (only.length > 0 ? only.includes(part) : random.int(6) === 0);
    if (!needed.includes(instances[0]!) && uses('late-start')) add(lateStart, name, 0.5);
    if (instances.length > 1 && uses('scaling')) add(scaleOut, name, 0.5);
  }
  atMs += random.int(Math.ceil(Math.min(everyMs, chaosMs) / 2) + 1);
  for (const name of deployed) add(deploy, name, 1);

  const parts = [
    ...(names.length > 0 ? serviceParts : []),
    ...[...dependenciesOf(given)].map(([name, one]) => outagesOf(name, one)),
    ...given.parts,
    ...[...dependenciesOf(given)].flatMap(([name, one]) => delaysOf(name, one)),
  ].filter(({ name }) => !isLeftOut(name, without));
  const chosen = parts
    .filter(({ name, share }) => (only.length > 0 ? only.includes(name) : random.next() < share))
    .flatMap((part) => Array<MixPart>(part.weight ?? 1).fill(part));
  for (const { name, first, rest } of parts) {
    if (first === undefined || !only.includes(name)) continue;
    // The services have stored something by then.
    atMs = Math.max(atMs, Math.floor(chaosMs / 3));
    add(first, names[0] ?? '', rest);
  }
  const used: MixPart[] = [];
  // Limits are per ten intervals, which is the default length of chaos.
  const isLeft = (part: MixPart): boolean =>
    used.filter((one) => one === part).length <
    (part.most ?? Infinity) * Math.ceil((atMs + 1) / (10 * everyMs));
  while (atMs < chaosMs) {
    const left = (chosen.some(isLeft) ? chosen : parts).filter(isLeft);
    if (left.length === 0) atMs += everyMs;
    else {
      const part = drawOne(left, random);
      used.push(part);
      add(
        drawOne(part.patterns, random),
        names.length > 0 ? drawOne(names, random) : '',
        part.rest,
      );
    }
  }
  return planned;
}

/** A fault ends with chaos, unless it has to wait for its moment. */
function placed(fault: PatternFault, atMs: number, chaosMs: number): PatternFault[] {
  if (atMs >= chaosMs) return [];
  const durationMs = Math.min(fault.durationMs, chaosMs - atMs);
  const waitMs = Math.min(mostWaitMs, chaosMs);
  if (fault.kind === 'at-effect')
    return [{ ...fault, atMs, forMs: durationMs, durationMs: durationMs + waitMs }];
  return [{ ...fault, atMs, durationMs, ...(fault.needs !== undefined && { waitMs }) }];
}
