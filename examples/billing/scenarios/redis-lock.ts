import { published, worker } from '../workers.ts';

export default worker('redis-lock', 'redis', published);
