import { effectActions } from './actions.ts';
import { eachEffectFields } from './engine/each-effect.ts';
import { effectFaultFields } from './engine/effect-faults.ts';
import type { FaultPoints } from './engine/fault-points.ts';
import { kindWith, unlessService } from './kind.ts';

export const atEffect = kindWith<{ readonly faultPoints: FaultPoints }>()({
  name: 'at-effect',
  description:
    'waits for up to `durationMs` for an effect of a service, and carries out one of `actions` there. See [the service mix](#the-service-mix)',
  story: 'a fault acts at an effect of %',
  harm: 'ends-process',
  waits: true,
  onClients: 'own',
  notGenerated: 'it belongs to the service mix',
  fields: effectFaultFields,
  unsupported: unlessService,
  inject: ({ fault, machine, context, announce }) =>
    context.faultPoints.effects.arm(fault, machine.name, announce),
  messages: Object.fromEntries(Object.keys(effectActions).map((one) => [one, `injected ${one}`])),
});

export const atEachEffect = kindWith<{ readonly faultPoints: FaultPoints }>()({
  name: 'at-each-effect',
  description:
    'carries out each of `actions` at each effect of a service in turn, for up to `durationMs`. Between its turns, an endless load runs at a tenth of its rate. See [the service mix](#the-service-mix)',
  story: 'a fault acts at an effect of %',
  harm: 'ends-process',
  waits: true,
  onClients: 'own',
  notGenerated: 'it belongs to the service mix',
  fields: eachEffectFields,
  unsupported: unlessService,
  inject: ({ fault, machine, context, announce }) =>
    context.faultPoints.armEach(fault, machine, announce),
  messages: atEffect.messages,
});
