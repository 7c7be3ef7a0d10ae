const { createServer } = require('node:net');
const { Kafka, attempt, brokers, call, consumer, producer, say } = require('./kit.cjs');

exports.settings = async () => {
  for (const settings of [
    { 'linger.msec': 1 },
    { 'linger.ms': 'soon' },
    { 'linger.ms': 0.5 },
    { 'linger.ms': 1e6 },
    { retries: -1 },
    { retries: 'many' },
    { retries: undefined },
    { 'enable.idempotence': 'yes' },
    { 'enable.idempotence': 'T' },
    { acks: 'all' },
    { 'topic.acks': 1 },
    { 'compression.type': 'brotli' },
    { 'compression.type': 'GZIP' },
    { partitioner: 'java' },
    { debug: 'broker,nothing' },
    { error_cb: true },
  ])
    await attempt(JSON.stringify(settings), () => new Kafka.Producer(settings));
  await attempt('global as topic', () => new Kafka.Producer({}, { 'client.id': 'a' }));
  await attempt('topic', () => new Kafka.Producer({}, { acks: 1 }));
  for (const settings of [
    { 'enable.idempotence': true, acks: 1 },
    { 'enable.idempotence': true, 'max.in.flight': 6 },
    { 'enable.idempotence': true, retries: 0 },
    { 'transactional.id': 'a', 'enable.idempotence': false },
    { 'transactional.id': 'a', 'message.timeout.ms': 70_000 },
    { 'transactional.id': 'a', 'socket.timeout.ms': 70_000 },
    { 'message.timeout.ms': 10, 'linger.ms': 10 },
    { 'reconnect.backoff.ms': 20_000 },
    { 'security.protocol': 'sasl_plaintext', 'sasl.mechanism': 'PLAIN' },
    { 'security.protocol': 'sasl_plaintext', 'sasl.mechanism': 'MD5' },
    { log_cb() {} },
  ])
    await attempt(Object.entries(settings).join(' '), () => producer(settings));
  for (const settings of [
    { 'group.id': '' },
    { 'max.poll.interval.ms': 10_000 },
    { 'fetch.max.bytes': 1000 },
    { 'fetch.min.bytes': 0 },
    { 'partition.assignment.strategy': 'sticky' },
    { 'partition.assignment.strategy': 'range,cooperative-sticky' },
    { 'group.protocol': 'consumer', 'session.timeout.ms': 10_000 },
    { 'group.protocol': 'consumer', 'heartbeat.interval.ms': 1000 },
    { 'group.protocol': 'consumer', 'partition.assignment.strategy': 'range' },
  ])
    await attempt(JSON.stringify(settings), async () =>
      call(await consumer('g', settings), 'disconnect').then(() => 'ok'),
    );
  const groupless = new Kafka.KafkaConsumer({ 'bootstrap.servers': brokers });
  await attempt('no group', () => call(groupless, 'connect', {}));
  say('constants', [Kafka.librdkafkaVersion.split('-')[0], { ...Kafka.Topic }]);
};

exports.unreachable = async () => {
  const server = createServer((socket) => socket.destroy());
  await call(server, 'listen', 0, '127.0.0.1');
  const client = new Kafka.Producer({ 'bootstrap.servers': `127.0.0.1:${server.address().port}` });
  const errors = new Set();
  client.on('event.error', ({ message }) => errors.add(message));
  await attempt('connect', () => call(client, 'connect', { timeout: 1000 }));
  say('events', [...errors]);
  server.close();
};
