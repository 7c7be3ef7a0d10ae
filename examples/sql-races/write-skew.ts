import { race } from './race.ts';

export default race('write-skew');
