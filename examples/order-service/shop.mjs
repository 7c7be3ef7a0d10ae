/** Customers who order from a random service instance and record the outcome. */
import { setTimeout as pause } from 'node:timers/promises';
import { finished, operation } from 'ordeal/process';

const customers = ['ann', 'bob', 'eve'];
const services = process.env.SERVICES.split(',');
const oneOf = (list) => list[Math.floor(Math.random() * list.length)];

for (let id = 1; !finished(); id++) {
  const order = { id, customer: oneOf(customers), amount: 10 };
  const placed = operation('order', order);
  const body = JSON.stringify(order);
  const signal = AbortSignal.timeout(10_000);
  fetch(`http://${oneOf(services)}:8080/orders`, { method: 'POST', body, signal }).then(
    ({ status }) => (status === 201 ? placed.ok() : placed.info(`status ${status}`)),
    (error) => placed.info(error),
  );
  await pause(400);
}
