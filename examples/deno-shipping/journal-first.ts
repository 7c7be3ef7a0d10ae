import { shipping } from './shipping.ts';

export default shipping('journal-first', { JOURNAL_FIRST: '1' });
