import { scenario } from 'ordeal';
import { batchesOf } from './batches.ts';

export default scenario(batchesOf('kafkajs-keyless', 'nothing'));
