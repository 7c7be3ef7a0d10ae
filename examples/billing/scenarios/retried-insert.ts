import { booked, worker } from '../workers.ts';

export default worker('retried-insert', 'sql', booked);
