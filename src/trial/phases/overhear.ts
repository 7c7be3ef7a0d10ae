/**
 * Publishes Kafka requests and responses as trial events, and subscribes the service observer,
 * coverage and the trace to those events.
 */

import { apiByKey } from '../../kafka/protocol/apis.ts';
import { noteRefusedRequest } from '../../kafka-services/observe/refusals.ts';
import { sightOf } from '../../kafka-suite/faults/sights.ts';
import type { RpcKind, RpcMessage } from '../../kafka-suite/model/events.ts';
import { observationsTo } from '../../kafka-suite/model/events.ts';
import type { ClusterEvent } from '../../kafka-suite/model/seen.ts';
import { momentOf } from '../faults/rules.ts';
import type { Experiment, KafkaOptions, Setting } from '../run/experiment.ts';

/**
 * Starts emitting Kafka requests and responses as events, but only the kinds that have a
 * subscriber. Call it after the last subscription.
 */
export function overhear(experiment: Experiment): void {
  const { faultContext, cluster, events, observer, tap, world } = experiment;
  tap.onRefused = (request) => {
    if (experiment.services) noteRefusedRequest(experiment.services.context, request);
  };
  const ofServices: [kind: string, show: (message: RpcMessage) => void][] = [];
  observer.listen((when, api, show) =>
    ofServices.push([`${when === 'request' ? 'receive' : 'response'} ${api}`, show]),
  );
  /**
   * Emits a request or response event. An error response that a fault injected goes only to the
   * service's history, and not to the broker checks, because no broker sent it.
   */
  const emit = (kind: RpcKind, message: RpcMessage): void => {
    const injected = faultContext.content.errors.get(message.request as object);
    if (injected === undefined) events.emit(kind, message);
    else
      for (const [of, show] of ofServices)
        if (of === kind) show({ ...message, ...injected.failed });
    if (injected?.handled) events.emit(kind, { ...message, ...injected.handled });
  };
  const nodes = new Map(cluster.nodes.map(({ machine, config }) => [machine, config.nodeId]));
  const steps = {
    request: tap.sent,
    receive: tap.takenUp,
    response: tap.answered,
    timeout: tap.timedOut,
  };
  for (const [step, readers] of Object.entries(steps)) {
    for (const { name: api } of apiByKey.values()) {
      const kind = `${step} ${api}` as RpcKind;
      // Whether this event kind has subscribers. Computed on first use, because that asks every
      // check, and a trial uses few of the APIs.
      let isWanted: boolean | undefined;
      readers.set(api, ({ machine, peer, request, answer, isClosed, correlationId, version }) => {
        isWanted ??= events.hasSubscribers(kind);
        if (!isWanted) return;
        // Ignore messages of a process that has exited. Its code keeps running until the current
        // simulation event ends, but what it sends is lost.
        if (step !== 'timeout' && world.machine(machine).state !== 'running') return;
        const [atUs, node] = [world.now, nodes.get(machine)];
        const message = {
          atUs,
          node,
          api,
          machine,
          peer,
          request,
          answer,
          isClosed,
          correlationId,
          version,
        };
        emit(kind, message as RpcMessage);
      });
    }
  }
}

export function subscribeObservers(
  experiment: Experiment,
  { coverage, trace }: KafkaOptions,
): void {
  const { events, observer, tap, world, cluster, scenario, faultContext } = experiment;
  events.subscribe(observationsTo({ observe: (seen) => observer.observe(seen.observation) }));
  observer.listen((when, api, show) =>
    events.subscribe({ [`${when === 'request' ? 'receive' : 'response'} ${api}`]: show }),
  );
  if (coverage) {
    coverage.hope(scenario.sometimes, faultContext);
    events.subscribe(observationsTo({ observe: (seen) => coverage.observe(seen.observation) }));
    for (const api of awaitedApis(experiment))
      events.subscribe({
        [`response ${api}`]: (message: RpcMessage) => coverage.see(momentOf(message)),
      });
    events.subscribe({ 'http response': (event) => coverage.see(momentOf(event)) });
    tap.listeners.add((event) => coverage.rpc(event));
  }
  if (!trace) return;
  const observe = ({ observation }: ClusterEvent): void =>
    world.tell(cluster.topology.machineOf(observation.node), () => ({
      is: 'observation',
      observation,
    }));
  events.subscribe(observationsTo({ observe }));
  tap.listeners.add(({ machine, ...exchange }) =>
    world.tell(machine, () => ({ is: 'rpc', ...exchange })),
  );
}

export function awaitedApis({ plan, scenario }: Setting): ReadonlySet<string> {
  const triggers = [
    ...plan.faults.flatMap(({ when }) => when ?? []),
    ...scenario.sometimes.filter((hope) => typeof hope !== 'string'),
  ];
  return new Set(triggers.flatMap(({ event }) => sightOf(event).apis));
}
