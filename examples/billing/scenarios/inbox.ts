import { booked, worker } from '../workers.ts';

export default worker('inbox', 'sql', booked);
