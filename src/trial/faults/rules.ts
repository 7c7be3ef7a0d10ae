/** How the harness injects faults into a Kafka trial. */

import { noNode } from '../../base/ids.ts';
import type { FaultRules, TriggerSubjects } from '../../harness/faults/rules.ts';
import type { FaultContext } from '../../kafka-services/faults/context.ts';
import type { AnyFaultKind } from '../../kafka-suite/faults/kind.ts';
import { type Arrival, involves, machineOfPeer } from '../../kafka-suite/faults/requests.ts';
import type { Moment } from '../../kafka-suite/faults/sights.ts';
import { formOf, resolveTarget } from '../../kafka-suite/faults/targets/registry.ts';
import type { Trigger } from '../../kafka-suite/faults/trigger.ts';
import { subjectOf, Watch } from '../../kafka-suite/faults/trigger.ts';
import type { HttpResponded, RpcMessage } from '../../kafka-suite/model/events.ts';
import { isObservation } from '../../kafka-suite/model/events.ts';
import type { ClusterEvent } from '../../kafka-suite/model/seen.ts';
import type { ClusterTopology } from '../../kafka-suite/model/topology.ts';
import { Budget } from './budget.ts';
import { isLoad, placeOnKafka } from './placement.ts';
import type { Fault } from './registry.ts';
import { completeFault, kindOf } from './registry.ts';

/** `awaited`: the APIs whose responses a trigger waits for. */
export function kafkaFaultRules(
  context: FaultContext,
  custom: readonly AnyFaultKind[],
  awaited: ReadonlySet<string>,
): FaultRules {
  const { topology, view } = context;
  return {
    context,
    budget: new Budget(context, custom),
    kindOf: (fault) => kindOf(fault, custom),
    isCustom: ({ kind }) => custom.some(({ name }) => name === kind),
    complete: (fault) => completeFault(fault as Fault, custom),
    resolve(target, stage) {
      const machines = resolveTarget(target, { topology, view, ...stage });
      const inUse = machines.filter((machine) => context.health.isInUse(machine));
      // If none is in use, the budget skips the fault and gives the reason.
      return inUse.length > 0 ? inUse : machines;
    },
    place: (fault, machines) => placeOnKafka(kindOf(fault, custom), fault, machines, topology),
    beforeRequest(fault, machines, inject) {
      const kind = kindOf(fault, custom);
      const { api } = fault as { readonly api?: string };
      if (kind.onRequests === undefined || api === undefined) return null;
      const selects = (arrival: Arrival): boolean =>
        arrival.request.api.name === api &&
        involves(arrival, machines, topology) &&
        (kind.selects?.(arrival.request) ?? true);
      return context.requests.wait({ selects, inject });
    },
    formOf: (target) => (isLoad(target, topology) ? target : formOf(target, topology)),
    canTrigger: (kind) =>
      isObservation(kind) ||
      kind === 'http response' ||
      [...awaited].some((api) => kind === `response ${api}`),
    watch(trigger) {
      const instances = topology.own.get(trigger.of ?? '');
      const watch = new Watch(trigger as Trigger, topology.machineOf, view, instances);
      return (event: ClusterEvent | RpcMessage | HttpResponded) => {
        const moment = momentOf(event);
        return moment !== null && watch.observe(moment) ? subjectsOf(moment, topology) : null;
      };
    },
  };
}

/** Null for a response that goes nowhere. */
export function momentOf(event: ClusterEvent | RpcMessage | HttpResponded): Moment | null {
  if ('observation' in event) return event.observation;
  // The service takes the place of the client, so that `of` and `trigger client` name it.
  if ('server' in event)
    return { kind: 'answered', node: noNode, api: 'HTTP', asker: event.server };
  const { isClosed, node, api, peer } = event;
  return isClosed === true
    ? null
    : { kind: 'answered', node: node!, api, asker: machineOfPeer(peer) };
}

const subjectsOf = (moment: Moment, { clients, machineOf }: ClusterTopology): TriggerSubjects => ({
  seen: [
    moment.kind === 'answered' && moment.node === noNode
      ? moment.asker
      : machineOf(subjectOf(moment)),
  ],
  asked: moment.kind === 'answered' ? clients.filter((one) => one === moment.asker) : [],
});
