/** The questions that an explanation asks about one violation. Each costs a run of its trial. */

import type { Micros } from '../base/ids.ts';
import { FlowCheck } from '../services/checks/flow/check.ts';
import { flowAtLeastOnce } from '../services/checks/properties.ts';
import { keyOfFlow } from '../services/findings/findings.ts';
import { roundingUs } from '../services/observed/disturbance.ts';
import { controlOf, prefixOf } from '../trial/controls/control.ts';
import { lagsIn, recursIn } from '../trial/controls/guesses.ts';
import type { FinishedTrial } from '../trial/run/experiment.ts';
import type { ViolationReport } from '../trial/run/result.ts';
import { isOfFlow } from '../trial/search/shrink/signature.ts';

/** `unknown`: the control threw, ended early, lagged, or never sent the record. */
export type Answer = 'recurs' | 'passes' | 'unknown';

export interface Controls {
  /**
   * The same run until `fromUs`, with no new fault from then on. With 0, it has no fault at all.
   */
  withoutFaults(fromUs: Micros): Promise<Answer>;
  /** The same run, in which the power loss at `atUs` is the last fault, and spares all writes. */
  withSyncedDisks(atUs: Micros): Promise<Answer>;
}

export function controlsOf(done: FinishedTrial, violation: ViolationReport): Controls {
  const ask = async (control: Promise<FinishedTrial | Error>, forAny = false): Promise<Answer> =>
    answerOf(await control, violation, forAny);
  const isLoss = violation.property === flowAtLeastOnce.name;
  const asked = isLoss && { asksAbout: String(violation.about.id) };
  return {
    withoutFaults: (fromUs) =>
      fromUs === 0
        ? ask(controlOf(done), true)
        : ask(prefixOf(done, { noFaultFromUs: fromUs, ...asked })),
    withSyncedDisks: (atUs) =>
      ask(
        prefixOf(done, {
          noFaultFromUs: atUs + roundingUs + 1,
          syncsFromUs: atUs,
          ...asked,
        }),
      ),
  };
}

/**
 * A flow must fail for the same record, and any other property for the same service. With `forAny`,
 * any record counts: a fault may only have shifted the records that a service always loses.
 */
function answerOf(
  control: FinishedTrial | Error,
  violation: ViolationReport,
  forAny: boolean,
): Answer {
  if (control instanceof Error) return 'unknown';
  const [{ property, about }, { services }] = [violation, control.experiment];
  if (!isOfFlow(violation)) {
    const failure = { property, services: [String(about.service)] };
    if (recursIn(control, failure)) return 'recurs';
    return control.facts.unfinished || lagsIn(control, failure) ? 'unknown' : 'passes';
  }
  const id = String(about.id);
  const { ids = [] } = services?.context.findings.flows.get(keyOfFlow(property, about)) ?? {};
  if (forAny ? ids.length > 0 : ids.includes(id)) return 'recurs';
  const hasOutput = services?.flows.some(
    (one) =>
      one instanceof FlowCheck &&
      one.name === `flow ${about.flow}` &&
      one.outputs.some((output) => output.ids.includes(id)),
  );
  const needsOutput = property !== 'flow-output-has-input';
  return !control.facts.unfinished && (hasOutput || !needsOutput) ? 'passes' : 'unknown';
}
