import { publishedOnce, worker } from '../workers.ts';

export default worker('shutdown-flush', 'transactions', publishedOnce);
