import { billing } from '../billing.ts';

export default billing('no-outbox');
