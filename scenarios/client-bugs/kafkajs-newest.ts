import { scenario } from 'ordeal';
import { workersOf } from './workers.ts';

export default scenario({
  ...workersOf('newest'),
  activities: { random: { everyMs: 2_000, kinds: ['delete-records'] } },
});
