import { payments } from './payments.ts';

export default payments('mongodb', true);
