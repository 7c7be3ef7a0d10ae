import { booked, worker } from '../workers.ts';

export default worker('fast-commit', 'sql', booked);
