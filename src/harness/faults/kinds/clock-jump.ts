import * as z from 'zod';
import { mostJumpMs } from '../controls/clocks.ts';
import { baseKind } from '../kind.ts';

export const clockJump = baseKind({
  name: 'clock-jump',
  description: 'the wall clock jumps by `offsetMs`, and jumps back when the fault ends',
  story: 'the wall clock of % jumps',
  harm: 'nothing',
  onClients: true,
  fields: { offsetMs: z.int().min(-mostJumpMs).max(mostJumpMs).default(60_000) },
  generate: (random) => ({ offsetMs: random.int(7_200_000) - 3_600_000 }),
  inject({ fault: { offsetMs }, machine: { clock }, context: { clocks } }) {
    clocks.jump(clock, offsetMs);
    return { end: () => clocks.jump(clock, -offsetMs), effect: () => ({ movedMs: offsetMs }) };
  },
  messages: { movedMs: 'moved the wall clock by % ms' },
});
