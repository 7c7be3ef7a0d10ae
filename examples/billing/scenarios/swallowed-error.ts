import { billing } from '../billing.ts';

export default billing('swallowed-error');
