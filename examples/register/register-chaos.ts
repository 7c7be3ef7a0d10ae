import { scenario } from 'ordeal';
import { register } from './register.ts';

export default scenario({
  name: 'register-chaos',
  description: 'Nodes of a replicated register crash, lose power and are partitioned.',
  system: register,
  config: { lazySync: false },
  phases: { warmUpMs: 1_000, chaosMs: 20_000, healWithinMs: 10_000, calmMs: 1_000 },
  faults: {
    // A trigger on one of the register's own events.
    script: [
      {
        kind: 'isolate',
        from: 'everybody',
        target: 'trigger node',
        when: { event: 'stored', nth: 5 },
        durationMs: 900,
      },
    ],
    random: {
      everyMs: 2_000,
      kinds: ['crash', 'power-loss', 'pause', 'isolate', 'one-way-partition'],
      targets: ['n1', 'n2', 'n3', 'all nodes'],
      durationMs: [100, 2_000],
    },
  },
});
