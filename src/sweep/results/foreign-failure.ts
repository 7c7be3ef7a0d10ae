/**
 * A failure of real processes that was recorded on another architecture. The programs differ here,
 * and so does every digest. Only its plan carries over, and a plan that passes shows nothing.
 */

import { basename, dirname, join } from 'node:path';
import { architecture } from '../../processes/virtual/architecture.ts';
import {
  type Architecture,
  architectureOf,
  type Toolchain,
} from '../../services/commands/toolchain.ts';
import { notesIn, storedPlanName } from '../triage/store.ts';
import { planName, resultName } from './output.ts';
import { reproduceCommand } from './reproduce.ts';
import { readResult } from './result-file.ts';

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
  const { toolchain, property } = failureBeside(plan) ?? {};
  const other = otherArchitecture(toolchain);
  return other && property !== undefined ? { plan, architecture: other, property } : null;
}

function failureBeside(
  plan: string,
): { toolchain?: Toolchain | undefined; property?: string | undefined } | undefined {
  const [folder, name] = [dirname(plan), basename(plan)];
  try {
    if (storedPlanName.test(name))
      return notesIn(folder, () => {})
        .filter((note) => note.is === 'seen')
        .findLast((note) => note.plan === name);
    const { verdict, violations, toolchain } = readResult(join(folder, resultName)).record;
    // A replay in which the failure did not recur keeps a copy of that failure's plan.
    if (verdict === 'inconclusive' && name === planName && basename(folder) === 'replay')
      return failureBeside(join(dirname(folder), name));
    return verdict === 'fail' ? { toolchain, property: violations[0]?.property } : undefined;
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
