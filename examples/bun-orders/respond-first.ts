import { orders } from './orders.ts';

export default orders('respond-first', { RESPOND_FIRST: '1' });
