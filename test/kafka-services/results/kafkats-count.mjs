import { codec, flow } from '@kafkats/flow';

const app = flow({
  applicationId: 'count',
  client: { clientId: process.env.MACHINE, brokers: process.env.KAFKA_BROKERS.split(',') },
  consumer: { autoOffsetReset: 'earliest', sessionTimeoutMs: 6_000, heartbeatIntervalMs: 1_000 },
});
const codecs = { key: codec.string(), value: codec.json() };
app
  .stream('views', codecs)
  .groupBy((_user, view) => view.page, codecs)
  .count(codecs)
  .toStream()
  .to('counts', codecs);
await app.start();
