import { scenario } from 'ordeal';
import correct from './register-chaos.ts';

export default scenario({
  ...correct,
  name: 'register-lazy-sync',
  description: 'The same faults, on nodes that acknowledge a write before they sync it.',
  config: { lazySync: true },
});
