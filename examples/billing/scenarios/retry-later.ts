import { billing } from '../billing.ts';

export default billing('retry-later');
