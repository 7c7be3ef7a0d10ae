import { billing } from '../billing.ts';

export default billing('crash-loop');
