/** The questions that an explanation asks about one violation. Each costs a run of its trial. */

import type { Micros } from '../base/ids.ts';
import type { ServiceStep } from '../kafka-services/steps.ts';
import { FlowCheck } from '../services/checks/flow/check.ts';
import { flowAtLeastOnce } from '../services/checks/properties.ts';
import { keyOfFlow } from '../services/findings/findings.ts';
import { roundingUs } from '../services/observed/disturbance.ts';
import { momentUs, usualUs } from '../services/recovery/times.ts';
import { controlOf, prefixOf } from '../trial/controls/control.ts';
import { lagsIn, recursIn } from '../trial/controls/guesses.ts';
import type { FinishedTrial, KafkaOptions } from '../trial/run/experiment.ts';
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
  const asked = questionOf(done, violation);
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
 * A control of a loss asks only about its record. If each process that had the record lived through
 * the trial's wait, no retry came from its memory. The control then waits for none either, once it is
 * past the trial's faults and all that the story shows of the record.
 */
function questionOf(
  { experiment: { services, times } }: FinishedTrial,
  { property, about, evidence }: ViolationReport,
): Pick<KafkaOptions, 'question'> {
  if (property !== flowAtLeastOnce.name) return {};
  const steps = (evidence as readonly ServiceStep[]).filter(({ did }) => did !== 'no-output');
  const holders = steps.flatMap(({ did, machine, atUs }) =>
    did === 'receive' || did === 'accept'
      ? (services!.context.processes.on(machine).findLast((one) => one.startedUs <= atUs) ?? [])
      : [],
  );
  const hasWaited =
    holders.length > 0 &&
    holders.every(
      ({ end, sigtermUs }) => (sigtermUs ?? end?.atUs ?? Infinity) > times.calmUs + usualUs,
    );
  const lastUs = Math.max(times.healingUs, ...steps.map(({ atUs }) => atUs));
  const noRetryFromUs = hasWaited ? lastUs + momentUs : undefined;
  return { question: { id: String(about.id), noRetryFromUs } };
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
