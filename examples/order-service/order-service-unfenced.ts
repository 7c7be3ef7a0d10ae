import { scenario } from 'ordeal';
import orderService from './order-service.ts';

const { shop, service } = orderService.machines;

export default scenario({
  ...orderService,
  name: 'order-service-unfenced',
  description: 'The same service without transactions, so a previous owner is not fenced.',
  machines: { shop: shop!, service: { ...service!, env: { FENCED: 'no' } } },
});
