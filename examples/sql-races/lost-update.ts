import { race } from './race.ts';

export default race('lost-update');
