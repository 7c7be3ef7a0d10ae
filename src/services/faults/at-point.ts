import type { Topology } from '../../harness/faults/topology.ts';
import { actionNames, appliesTo } from './actions.ts';
import type { FaultPoints } from './engine/fault-points.ts';
import { kindWith } from './kind.ts';
import { pointFaultFields } from './point.ts';

export const atPoint = kindWith<{ readonly faultPoints: FaultPoints }>()({
  name: 'at-point',
  description:
    'waits for up to `durationMs` until a service reaches a [fault point](#fault-points), and carries out `action` there once',
  story: 'a fault acts at a line of %',
  harm: 'ends-process',
  waits: true,
  onClients: 'own',
  notGenerated: '`ordeal explore` finds the points',
  fields: pointFaultFields,
  unsupported({ action, point }, { name, role }, topology) {
    if (role !== 'service' || (topology as Topology).dependencies?.has(name))
      return `${name} has no fault points: target one of the scenario's services`;
    if (appliesTo(action, point.effect)) return null;
    const others = actionNames.filter((one) => appliesTo(one, point.effect)).join(', ');
    return `${action} does not apply to ${point.effect}: use one of ${others}`;
  },
  inject: ({ fault, machine, context, announce }) =>
    context.faultPoints.arm(fault, machine.name, announce),
  messages: Object.fromEntries(actionNames.map((name) => [name, `injected ${name} at its point`])),
});
