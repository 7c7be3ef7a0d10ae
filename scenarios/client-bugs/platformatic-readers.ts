import { scenario } from 'ordeal';
import { readersOf } from './readers.ts';

export default scenario(readersOf('platformatic-readers', { CLIENT: 'platformatic' }));
