import { scenario } from 'ordeal';
import { BUG, billing } from '../billing.ts';

export default scenario({
  ...billing,
  name: 'java-billing',
  machines: {
    billing: {
      command: [
        'java',
        '-XX:TieredStopAtLevel=1',
        '-XX:-UsePerfData',
        '-jar',
        'target/billing.jar',
      ],
      cwd: new URL('.', import.meta.url),
      env: { BUG },
    },
  },
});
