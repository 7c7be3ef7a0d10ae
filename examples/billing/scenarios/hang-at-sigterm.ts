import { billing } from '../billing.ts';

export default billing('hang-at-sigterm');
