/** Takes orders over HTTP. The client retries an order until it gets a 2xx status. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { handlers, relay } from './handlers.mjs';

createServer(async (request, response) => {
  try {
    await handlers[process.env.HANDLER](await json(request));
    response.writeHead(201).end();
  } catch (error) {
    console.error(error.message);
    response.writeHead(503).end();
  }
}).listen(3000);

async function ship(id) {
  const request = {
    method: 'POST',
    body: JSON.stringify({ id }),
    signal: AbortSignal.timeout(5_000),
  };
  const response = await fetch('http://warehouse/shipments', request);
  await response.text();
  if (!response.ok) throw new Error(`the warehouse responded ${response.status}`);
}

while (process.env.HANDLER === 'outbox-gap') {
  await relay(ship).catch((error) => console.error(error.message));
  await sleep(500);
}
