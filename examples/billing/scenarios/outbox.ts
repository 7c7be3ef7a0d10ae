import { booked, published, worker } from '../workers.ts';

export default worker('outbox', 'sql', booked, published);
