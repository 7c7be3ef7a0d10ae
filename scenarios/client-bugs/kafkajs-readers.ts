import { scenario } from 'ordeal';
import { readersOf } from './readers.ts';

export default scenario(readersOf('kafkajs-readers', { CLIENT: 'kafkajs' }));
