import { published, worker } from '../workers.ts';

export default worker('spool-recovery', 'files', published);
