import { scenario } from 'ordeal';
import { postgres } from 'ordeal/postgres';
import { redis } from 'ordeal/redis';
import { schemaRegistry } from 'ordeal/schema-registry';

export default scenario({
  name: 'servers',
  description: 'Uses the packages that Ordeal brings along.',
  workload: { producers: 1, consumers: 1 },
  machines: {
    db: postgres({ invariants: [{ name: 'runs', holds: 'select true' }] }),
    cache: redis(),
    registry: schemaRegistry(),
    app: { entry: new URL('../service.cjs', import.meta.url), restart: 'on-failure' },
  },
  faults: {},
  acceptGaps: ['loss-not-checked'],
  phases: { warmUpMs: 1_000, chaosMs: 1_000, calmMs: 1_000 },
});
