import { booked, worker } from '../workers.ts';

export default worker('split-inbox', 'sql', booked);
