import { scenario } from 'ordeal';
import { BUG, billing } from '../billing.ts';

export default scenario({
  ...billing,
  name: 'python-billing',
  machines: {
    billing: {
      command: ['python3', 'billing.py'],
      cwd: new URL('.', import.meta.url),
      env: { BUG },
      count: 2,
    },
  },
});
