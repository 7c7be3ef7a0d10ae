import * as z from 'zod';
import { loadMachine } from '../load/load.ts';
import { trialKind } from './context.ts';

export const burst = trialKind({
  name: 'burst',
  description:
    'the target `load` sends the inputs of `durationMs` at once (at most 10,000), and then at half its rate until it is back on schedule. With `sameKey`, it sends inputs at once until a key repeats (at most 100)',
  story: '% sends a burst',
  harm: 'nothing',
  notGenerated: 'it belongs to the service mix',
  fields: { sameKey: z.boolean().default(false) },
  unsupported: (_, { name }) =>
    name === loadMachine ? null : `only the load sends bursts: target ${loadMachine}`,
  inject({ fault: { durationMs, sameKey }, context }) {
    const order = { durationMs, sameKey, sent: 0 };
    for (const send of context.content.load?.bursts ?? []) send(order);
    return { end() {}, effect: () => ({ inputs: order.sent }) };
  },
  messages: { inputs: 'sent % inputs at once' },
});
