/** When the calm begins for the checks of latency and availability, and those checks. */

import type { Micros } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import { noCase } from '../../../harness/check/exit.ts';
import { latencyOf } from '../../../harness/scenario/scenario.ts';
import type { InitProducerIdRequest } from '../../../kafka/protocol/apis/22-init-producer-id.ts';
import { longestTailUs } from '../../../sim/latency.ts';
import type { ClusterScenario } from '../../config/scenario.ts';
import { leastTransactionTimeoutMs } from '../../config/workload.ts';
import type { RpcMessage } from '../../model/events.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import type { CheckDefinition } from '../definition.ts';
import { checker } from '../definition.ts';
import { calmSendsChecker } from './calm-sends.ts';
import { whyDisrupted } from './disrupted-topics.ts';
import { promisesChecker, whyUnchecked } from './promises.ts';
import { promptWithinMs } from './prompt-within.ts';
import { promptnessChecker } from './promptness.ts';
import {
  availabilityPromised,
  availableAfterRecovery,
  latencyPromised,
  lowLatencyAfterRecovery,
} from './properties.ts';

export class Calm {
  readonly #trial: ClusterSetting;
  /** Nodes can feel a fault until then, although it has ended and the cluster looks healthy. */
  #aftermathUs: Micros = 0;
  /** When the last abandoned InitProducerId arrived. It fences a producer that has retried. */
  #lateFencingUs: Micros = 0;
  /** When each transactional id first expired. */
  readonly #expiredUs = new Map<string, Micros>();

  constructor(trial: ClusterSetting) {
    this.#trial = trial;
    trial.events.subscribe({
      transaction: ({ atUs, observation: { status, transactionalId: id } }) => {
        if (status === 'Dead' && !this.#expiredUs.has(id)) this.#expiredUs.set(id, atUs);
      },
      'timeout Fetch': (message) => this.#noteLateFollower(message),
      'response InitProducerId': ({ isClosed, request, atUs }) => {
        const { transactionalId } = request as InitProducerIdRequest;
        if (isClosed === true && transactionalId !== null) this.#lateFencingUs = atUs;
      },
    });
  }

  putOff(untilUs: Micros): void {
    this.#aftermathUs = Math.max(this.#aftermathUs, untilUs);
  }

  readonly #calmUs = (): Micros => Math.max(this.#trial.times.calmUs, this.#aftermathUs);

  get promises(): CheckDefinition {
    const check = promisesChecker(this.#trial.scenario.promises, this.#calmUs);
    return checker('liveness/promises', [latencyPromised, availabilityPromised], check);
  }

  /** Null if each of the scenario's `promises` had something to check. */
  get whyUnchecked(): string | null {
    const { scenario, history } = this.#trial;
    return whyUnchecked(scenario.promises, history, this.#calmUs());
  }

  checks(): CheckDefinition[] {
    const { scenario, impairments } = this.#trial;
    const { logs } = this.#trial.model;
    const calmUs = this.#calmUs;
    const served = calmSendsChecker({
      fromUs: () => Math.max(calmUs(), this.#lateFencingUs),
      allowedBy: allowsForNetwork(scenario) ? null : 'client timeouts too short for the network',
      whyDisrupted: (topic, atUs) => whyDisrupted(this.#trial, topic, atUs),
      hadDeletedTopic: (atUs) =>
        [...logs.all].some(({ partition }) => logs.incarnations.isDeleted(partition, atUs)),
      hadExpired: (id, atUs) => (this.#expiredUs.get(id) ?? Infinity) <= atUs,
      // One coordinator notes its beginning, and the next may look at that by another clock.
      transactionTimeoutUs: () =>
        msToMicros(leastTransactionTimeoutMs(scenario.workload) - impairments.skewMs()),
    });
    return [
      this.promises,
      checker(
        'liveness/promptness',
        [lowLatencyAfterRecovery],
        promptnessChecker(promptWithinMs(scenario), calmUs),
      ),
      checker('liveness/calm-sends', [availableAfterRecovery], served),
    ];
  }

  /**
   * A follower whose leader gave up their connection during a fault hears of that by its time-out
   * alone. It may count as in sync until then, and acks=all waits for it.
   */
  #noteLateFollower({ machine, peer }: RpcMessage): void {
    const { cluster, times, world } = this.#trial;
    const follower = cluster.nodes.find((node) => node.machine === machine);
    const isOfLeader = cluster.nodes.some(
      ({ config }) => peer === `${config.advertisedHost}:${config.brokerPort}`,
    );
    if (follower === undefined || !isOfLeader) return noCase;
    const { replicaFetchBackoffMs, replicaSocketTimeoutMs } = follower.config.settings;
    const askedUs = world.now - msToMicros(replicaSocketTimeoutMs);
    if (askedUs < times.healingUs) this.putOff(world.now + msToMicros(replicaFetchBackoffMs));
  }
}

/**
 * Requests with a short time-out may run out of it on the way, again and again; and a few segments
 * that take the heavy tail may use up all the time that a record has.
 */
function allowsForNetwork({ network, workload }: ClusterScenario): boolean {
  const wayUs = network.latencyUs + network.jitterUs;
  return (
    msToMicros(workload.requestTimeoutMs) > 50 * wayUs &&
    msToMicros(workload.deliveryTimeoutMs) > 5 * longestTailUs(latencyOf(network))
  );
}
