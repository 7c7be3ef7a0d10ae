import { billing } from '../billing.ts';

export default billing('poison-record');
