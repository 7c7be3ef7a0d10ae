import { scenario } from 'ordeal';
import { BUG, billing } from '../billing.ts';

export default scenario({
  ...billing,
  name: 'share-group-billing',
  groupConfigs: { billing: { 'share.auto.offset.reset': 'earliest' } },
  machines: {
    billing: {
      command: ['python3', 'billing.py'],
      cwd: new URL('.', import.meta.url),
      env: { BUG },
      count: 2,
    },
  },
});
