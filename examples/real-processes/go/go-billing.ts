import { scenario } from 'ordeal';
import { BUG, billing } from '../billing.ts';

export default scenario({
  ...billing,
  name: 'go-billing',
  machines: {
    billing: {
      command: ['./billing'],
      cwd: new URL('.', import.meta.url),
      env: { BUG },
      count: 2,
    },
  },
});
