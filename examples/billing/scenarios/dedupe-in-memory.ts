import { billing } from '../billing.ts';

export default billing('dedupe-in-memory', { delivery: 'exactly-once' });
