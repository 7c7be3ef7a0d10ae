import { scenario } from 'ordeal';
import { workersOf } from './workers.ts';

export default scenario(workersOf('plain'));
