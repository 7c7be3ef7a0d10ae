import { invoices } from './invoices.ts';

export default invoices('no-await', { NO_AWAIT: '1' });
