import { publishedOnce, worker } from '../workers.ts';

export default worker('separate-offsets', 'transactions', publishedOnce);
