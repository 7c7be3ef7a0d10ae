/** Decides for which missing outputs a run waits at its end, and when it needs no more faults. */

import type { Micros } from '../../base/ids.ts';
import { FlowCheck } from '../../services/checks/flow/check.ts';
import { isAbandoned, isLost, type Released, seemsLost } from '../../services/recovery/loss.ts';
import { releasesIn } from './missing.ts';
import type { Subjects } from './state.ts';

/** What a rerun of a failed trial is to find out about a lost record. */
export interface Question {
  /** The id of the only input whose output matters. Default: every input. */
  readonly id?: string | undefined;
  /**
   * The trial has waited in vain for a retry from memory, so from this time on the rerun does not.
   */
  readonly noRetryFromUs?: Micros | undefined;
}

/** Whether the run must still wait for an output of this flow. */
export function awaitsOutput(subjects: Subjects, flow: FlowCheck, question: Question): boolean {
  const missing = new Set(flow.missing.filter((id) => id === (question.id ?? id)));
  if (missing.size === 0) return false;
  const { progress } = flow;
  const releasedOf = releasesIn(subjects, progress);
  const inputs = progress.open.filter(({ ids }) => ids.some((id) => missing.has(id)));
  // An id with too few outputs is missing, but none of its inputs is open.
  if (!missing.isSubsetOf(new Set(inputs.flatMap(({ ids }) => ids)))) return true;
  return inputs.some((input) => !isSettled(subjects, releasedOf(input), question));
}

/** Whether the record of `question` has its outputs, or is not expected to get them. */
export function isAnswered(subjects: Subjects, question: Question & { id: string }): boolean {
  const { id } = question;
  const own = subjects.flows
    .flatMap((flow) => (flow instanceof FlowCheck ? flow.progress : []))
    .filter(({ inputs }) => inputs.some(({ ids }) => ids.includes(id)));
  return (
    own.length > 0 &&
    own.every((progress) =>
      progress.open
        .filter(({ ids }) => ids.includes(id))
        .map(releasesIn(subjects, progress))
        .every(
          (one) =>
            isSettled(subjects, one, question) || (one && seemsLost(one, subjects.context.now())),
        ),
    )
  );
}

function isSettled({ context }: Subjects, record: Released | null, question: Question): boolean {
  if (record === null) return false;
  const { machines, processes, now } = context;
  const awaitsRetry = now() < (question.noRetryFromUs ?? Infinity);
  if (!awaitsRetry && (isAbandoned(record, now()) || seemsLost(record, now()))) return true;
  // A stated limit or a pending timer may stand for a job that reads the topic again.
  const hasLimit = Object.values(machines).some(({ catchUpWithinMs }) => catchUpWithinMs);
  const hasTimer = processes.all.some(({ timersUs }) => timersUs?.().length);
  return !hasLimit && !hasTimer && isLost(record, now());
}
