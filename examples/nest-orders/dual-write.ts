import { orders } from './outbox.ts';

export default orders('dual-write');
