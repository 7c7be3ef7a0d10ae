import { race } from './race.ts';

export default race('swallowed-conflict');
