import { payments } from './payments.ts';

export default payments('mysql', true);
