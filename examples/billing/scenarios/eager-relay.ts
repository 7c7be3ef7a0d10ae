import { booked, published, worker } from '../workers.ts';

export default worker('eager-relay', 'sql', booked, published);
