import { billing } from '../billing.ts';

export default billing('open-transaction', { instances: 1 });
