import { billing } from '../billing.ts';

export default billing('slow-handler');
