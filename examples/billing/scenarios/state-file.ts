import { published, worker } from '../workers.ts';

export default worker('state-file', 'files', published);
