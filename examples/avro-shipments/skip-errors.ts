import { shipments } from './shipments.ts';

export default shipments('skip-errors', { SKIP_ERRORS: '1' });
