import { scenario } from 'ordeal';
import { postgres } from 'ordeal/postgres';

export default scenario({
  name: 'migrations',
  description: 'PostgreSQL runs the migrations of a folder.',
  machines: {
    db: postgres({
      init: new URL('../migrations/', import.meta.url),
      invariants: [{ name: 'the account exists', holds: 'select count(*) = 1 from accounts' }],
    }),
  },
  phases: { warmUpMs: 1_000, chaosMs: 0, calmMs: 0 },
});
