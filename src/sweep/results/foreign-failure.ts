/**
 * A failure of real processes that was recorded on another architecture. The programs differ here,
 * and so does every digest. Only its plan carries over, and a plan that passes shows nothing.
 */

import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { architecture } from '../../processes/virtual/architecture.ts';
import {
  type Architecture,
  architectureOf,
  type Toolchain,
} from '../../services/commands/toolchain.ts';
import { propertyNameOf } from '../../stored/names.ts';
import { notesIn, storedPlanName } from '../triage/store.ts';
import { resultName } from './output.ts';
import { reproduceCommand } from './reproduce.ts';
import { type Origin, originSchema, readResult } from './result-file.ts';

export interface ForeignFailure {
  /** The path of its plan. */
  readonly plan: string;
  readonly architecture: Architecture;
  readonly property: string;
}

/** Undefined for this host's architecture, and for a run without supervised processes. */
export function otherArchitecture(toolchain: Toolchain | undefined): Architecture | undefined {
  const recorded = toolchain && architectureOf(toolchain);
  return recorded === architecture() ? undefined : recorded;
}

/** Null unless the result or the notes of the store beside a plan file describe such a failure. */
export function foreignFailure(plan: string): ForeignFailure | null {
  const origin = originBeside(plan);
  return origin && origin.architecture !== architecture() ? { plan, ...origin } : null;
}

const originOf = (toolchain: Toolchain | undefined, property?: string): Origin | undefined =>
  toolchain && property ? { architecture: architectureOf(toolchain), property } : undefined;

function originBeside(plan: string): Origin | undefined {
  const [folder, name] = [dirname(plan), basename(plan)];
  try {
    if (storedPlanName.test(name)) {
      const notes = notesIn(folder, () => {}).filter((note) => note.is === 'seen');
      const note = notes.findLast((one) => one.plan === name);
      return originOf(note?.toolchain, note?.property);
    }
    const path = join(folder, resultName);
    const { verdict, violations, toolchain } = readResult(path).record;
    if (verdict === 'fail') return originOf(toolchain, violations[0]?.property);
    const origin = originSchema.safeParse(JSON.parse(readFileSync(path, 'utf8')).failedOn).data;
    return origin && { ...origin, property: propertyNameOf(origin.property) };
  } catch {
    // A plan needs no such file, and the commands that read it report a damaged one.
    return undefined;
  }
}

export const originText = (failure: ForeignFailure): string =>
  `This failure was recorded on ${failure.architecture}, and this host is ${architecture() ?? process.arch}. ` +
  'The digests of real processes differ between architectures.';

/** For a command that runs only the saved plan, which violated nothing. */
export const notRecurredText = (failure: ForeignFailure, scenario: string, seed: string): string =>
  `${originText(failure)}\nIts plan does not fail here, which is inconclusive. ` +
  `To try its faults at nearby moments: ${reproduceCommand(scenario, seed, failure.plan, null)}\n` +
  'If the failure recurs, give this command the results directory of that replay.\n';
