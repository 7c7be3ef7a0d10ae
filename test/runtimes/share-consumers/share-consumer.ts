/** The share group example, with the program that `run.sh` has built for CLIENT. */
import { scenario } from 'ordeal';
import { billing } from '../../../examples/real-processes/billing.ts';

const java = ['java', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData', '-cp', '.:*', 'Billing'];

export default scenario({
  ...billing,
  name: 'share-consumer',
  groupConfigs: { billing: { 'share.auto.offset.reset': 'earliest' } },
  machines: {
    billing: {
      command: process.env.CLIENT === 'java' ? java : ['./billing'],
      cwd: new URL('../../../reports/share-consumers/build/', import.meta.url),
      count: 2,
    },
  },
});
