// The example that EXAMPLE names, from its image in the folder IMAGES. See pack-example.ts.
import { scenario } from 'ordeal';
import { BUG, billing } from '../../examples/real-processes/billing.ts';

const { IMAGES, EXAMPLE = 'go' } = process.env;

export default scenario({
  ...billing,
  name: 'image-billing',
  machines: {
    billing: {
      image: `${IMAGES}/${EXAMPLE}.tar`,
      cwd: new URL(`../../examples/real-processes/${EXAMPLE}`, import.meta.url),
      env: { BUG },
      count: EXAMPLE === 'go' ? 2 : 1,
    },
  },
});
