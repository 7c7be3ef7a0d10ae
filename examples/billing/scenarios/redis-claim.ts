import { published, worker } from '../workers.ts';

export default worker('redis-claim', 'redis', published);
