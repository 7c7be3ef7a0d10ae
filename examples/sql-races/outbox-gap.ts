import { race } from './race.ts';

export default race('outbox-gap');
