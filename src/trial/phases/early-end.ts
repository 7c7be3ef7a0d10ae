/**
 * Ends chaos before the plan's faults are over: after the first loss of a record, because later
 * faults only lengthen each rerun, and in a control that has its answer.
 */

import type { Micros } from '../../base/ids.ts';
import { microsToMs, msToMicros } from '../../base/time.ts';
import { isAnswered } from '../../kafka-services/recovery/awaited.ts';
import { suspectsLoss } from '../../kafka-services/recovery/missing.ts';
import { waitsForEffect } from '../../services/machines/fault-points.ts';
import type { Experiment, KafkaOptions } from '../run/experiment.ts';
import { HeldTrace } from '../run/held-trace.ts';

export class EarlyEnd {
  /** How long chaos had lasted when a loss ended it. Undefined if none did. */
  lossSeenAtMs: number | undefined;
  /** When chaos would have ended at the earliest. Undefined unless it has ended early. */
  plannedEndUs: Micros | undefined;
  readonly #experiment: Experiment;
  readonly #options: KafkaOptions;

  constructor(experiment: Experiment, options: KafkaOptions) {
    this.#experiment = experiment;
    this.#options = options;
  }

  isDue(lastedUs: Micros): boolean {
    const { faultContext, services, plan, scenario, times } = this.#experiment;
    const { asksAbout } = this.#options;
    const isDue =
      asksAbout === undefined
        ? this.#seesLoss(microsToMs(lastedUs))
        : faultContext.faultPoints.isCutOff && isAnswered(services!, asksAbout);
    if (!isDue) return false;
    const endsMs = plan.faults.map((one) => (waitsForEffect(one) ? 0 : one.atMs + one.durationMs));
    this.plannedEndUs = times.chaosUs + msToMicros(Math.max(scenario.phases.chaosMs, ...endsMs));
    return true;
  }

  #seesLoss(lastedMs: number): boolean {
    const { services, plan } = this.#experiment;
    if (lastedMs < (plan.lossSeenAtMs ?? 0) || !suspectsLoss(services!)) return false;
    this.lossSeenAtMs = lastedMs;
    if (this.#options.trace instanceof HeldTrace) this.#options.trace.hold();
    return true;
  }
}
