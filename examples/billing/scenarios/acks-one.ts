import { billing } from '../billing.ts';

export default billing('acks-one');
