// The Java example, from the archive that IMAGE names. See pack-example.ts.
import { scenario } from 'ordeal';
import { BUG, billing } from '../../examples/real-processes/billing.ts';

export default scenario({
  ...billing,
  name: 'image-billing',
  machines: {
    billing: {
      image: process.env.IMAGE,
      cwd: new URL('../../examples/real-processes/java', import.meta.url),
      env: { BUG },
    },
  },
});
