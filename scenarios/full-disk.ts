import { scenario } from 'ordeal';
import diskFullAndBack from './disk-full-and-back.ts';

export default scenario({
  ...diskFullAndBack,
  name: 'full-disk',
  description:
    "A broker's disk fills up, and all brokers stay up after it has space again. This is " +
    '`disk-full-and-back` without the degraded-mode check.',
  limp: 'none',
});
