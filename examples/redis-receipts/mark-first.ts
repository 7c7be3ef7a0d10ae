import { receipts } from './receipts.ts';

export default receipts('mark-first', { MARK_FIRST: '1' });
