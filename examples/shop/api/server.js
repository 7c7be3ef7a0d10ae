import { createServer } from 'node:http';
import { Kafka, Partitioners } from 'kafkajs';

const kafka = new Kafka({ brokers: ['kafka:29092'] });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();

createServer(async (request, response) => {
  if (request.method !== 'POST' || request.url !== '/orders') return response.writeHead(404).end();
  try {
    let body = '';
    for await (const chunk of request) body += chunk;
    const { id, quantity } = JSON.parse(body);
    if (typeof id !== 'string' || !Number.isInteger(quantity)) return response.writeHead(400).end();
    const value = JSON.stringify({ orderId: id, quantity });
    response.writeHead(202).end();
    await producer.send({ topic: 'orders', messages: [{ key: id, value }] });
  } catch (error) {
    console.error(error.message);
    if (!response.headersSent) response.writeHead(503).end();
  }
}).listen(3000);
