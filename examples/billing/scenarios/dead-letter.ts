import { chargedOrUnpaid, worker } from '../workers.ts';

export default worker('dead-letter', 'http', chargedOrUnpaid);
