const { KafkaJsInstrumentation } = require('@opentelemetry/instrumentation-kafkajs');
const sdk = require('@opentelemetry/sdk-trace-node');

const exporter = new sdk.InMemorySpanExporter();
const provider = new sdk.NodeTracerProvider({
  spanProcessors: [new sdk.BatchSpanProcessor(exporter)],
});
provider.register();
new KafkaJsInstrumentation().setTracerProvider(provider);
const tracer = provider.getTracer('orders');

const { Kafka } = require('kafkajs');

const kafka = new Kafka({ brokers: process.env.BROKERS.split(','), logLevel: 0 });
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

async function main() {
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'g' })];
  await producer.connect();
  for (const value of ['a', 'b']) {
    tracer.startActiveSpan(`order ${value}`, async (span) => {
      await pause(5);
      await producer.send({ topic: 't', messages: [{ value }] });
      span.end();
    });
  }
  await consumer.subscribe({ topic: 't', fromBeginning: true });
  await consumer.run({
    async eachMessage({ message }) {
      await pause(5);
      tracer.startSpan(`bill ${message.value}`).end();
    },
  });
  await pause(8000);
  const spans = new Map(exporter.getFinishedSpans().map((one) => [one.spanContext().spanId, one]));
  const path = ({ name, parentSpanContext: parent }) =>
    parent ? `${path(spans.get(parent.spanId))} > ${name}` : name;
  for (const span of spans.values()) if (span.name.startsWith('bill')) console.log(path(span));
  process.exit(0);
}

main();
