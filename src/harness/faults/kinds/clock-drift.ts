import * as z from 'zod';
import { baseKind } from '../kind.ts';

export const clockDrift = baseKind({
  name: 'clock-drift',
  description: "the machine's clocks run fast or slow by `partsPerMillion`",
  story: 'the clocks of % drift',
  harm: 'nothing',
  onClients: true,
  fields: { partsPerMillion: z.int().min(-200_000).max(200_000).default(50_000) },
  generate: (random) => ({ partsPerMillion: random.int(100_001) - 50_000 }),
  inject({ fault: { partsPerMillion }, machine: { clock }, context: { clocks } }) {
    clocks.drift(clock, partsPerMillion);
    return {
      end: () => clocks.drift(clock, -partsPerMillion),
      effect: () => ({ drift: partsPerMillion }),
    };
  },
  messages: { drift: 'made the clocks drift by % parts per million' },
});
