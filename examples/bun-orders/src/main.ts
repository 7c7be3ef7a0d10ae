/** Accepts orders over HTTP and writes them to Kafka. TOPIC and PORT come from `.env`. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';

const brokers = Bun.env.KAFKA_BROKERS!.split(',');
const kafka = new Kafka({ brokers, requestTimeout: 10_000, logLevel: logLevel.NOTHING });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();

const server = Bun.serve({
  routes: {
    '/orders/:id': {
      async PUT(request) {
        const message = { key: request.params.id, value: await request.text() };
        const sent = producer.send({ topic: Bun.env.TOPIC!, messages: [message] });
        // The planted bug: the client hears 202 before the order is in Kafka.
        if (Bun.env.RESPOND_FIRST) sent.catch(console.error);
        else await sent;
        return new Response(null, { status: 202 });
      },
    },
  },
  error: () => new Response('Try again', { status: 503 }),
});

process.on('SIGTERM', async () => {
  await Promise.race([server.stop(), Bun.sleep(10_000)]);
  await producer.disconnect();
  process.exit(0);
});
