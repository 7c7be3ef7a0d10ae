import { billing } from '../billing.ts';

export default billing('parallel-batch');
