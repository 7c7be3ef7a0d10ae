/**
 * Ends chaos before the plan's faults are over: after the first loss of a record, because later
 * faults only lengthen each rerun, and in a control that has its answer.
 */

import type { Micros } from '../../base/ids.ts';
import { microsToMs } from '../../base/time.ts';
import { isAnswered } from '../../kafka-services/recovery/awaited.ts';
import { suspectsLoss } from '../../kafka-services/recovery/missing.ts';
import type { Experiment, KafkaOptions } from '../run/experiment.ts';
import { HeldTrace } from '../run/held-trace.ts';

export class EarlyEnd {
  /** How long chaos had lasted when a loss ended it. Undefined if none did. */
  lossSeenAtMs: number | undefined;
  readonly #experiment: Experiment;
  readonly #options: KafkaOptions;
  /** How long chaos must last before a loss can end it. */
  readonly #fromMs: number;

  constructor(experiment: Experiment, options: KafkaOptions) {
    this.#experiment = experiment;
    this.#options = options;
    const planned = options.hand ? undefined : experiment.plan.lossSeenAtMs;
    this.#fromMs = planned ?? (options.endsAtLoss ? 0 : Infinity);
  }

  get isPossible(): boolean {
    const isAsked = this.#options.question?.id !== undefined;
    return this.#experiment.services !== null && (isAsked || this.#fromMs < Infinity);
  }

  isDue(lastedUs: Micros): boolean {
    const { faultContext, services } = this.#experiment;
    const { question, trace } = this.#options;
    const id = question?.id;
    if (id !== undefined)
      return faultContext.faultPoints.isCutOff && isAnswered(services!, { ...question, id });
    const lastedMs = microsToMs(lastedUs);
    if (lastedMs < this.#fromMs || !suspectsLoss(services!)) return false;
    this.lossSeenAtMs = lastedMs;
    if (trace instanceof HeldTrace) trace.hold();
    return true;
  }
}
