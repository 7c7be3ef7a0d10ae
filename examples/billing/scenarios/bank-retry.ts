import { charged, worker } from '../workers.ts';

export default worker('bank-retry', 'http', charged);
