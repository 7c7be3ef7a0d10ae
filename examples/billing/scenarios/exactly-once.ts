import { billing } from '../billing.ts';

export default billing('exactly-once', { delivery: 'exactly-once', instances: 1 });
