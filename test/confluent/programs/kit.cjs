/** Helpers for programs that run both on the real addon and on the simulated binding. */
const { promisify } = require('node:util');
const Kafka = require('@confluentinc/kafka-javascript');

const brokers = process.env.BROKERS;
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const call = (client, method, ...values) => promisify(client[method]).apply(client, values);

function say(label, value) {
  const plain = (_, one) => (one?.type === 'Buffer' ? `<${Buffer.from(one.data)}>` : one);
  console.log(`${label}: ${JSON.stringify(value, plain)}`);
}

const errorOf = ({ code, message, isFatal, isRetriable, isTxnRequiresAbort }) => ({
  ...{ code, message, isFatal, isRetriable, isTxnRequiresAbort },
});

/** Prints what `action` returns or throws. */
async function attempt(label, action) {
  try {
    const result = await action();
    say(label, result?._client ? 'ok' : (result ?? 'ok'));
  } catch (error) {
    say(label, errorOf(error));
  }
}

async function until(condition) {
  for (let waited = 0; !(await condition()); waited += 20) {
    if (waited > 60_000) throw new Error(`never: ${condition}`);
    await sleep(20);
  }
}

const admin = () => Kafka.AdminClient.create({ 'bootstrap.servers': brokers });

async function producer(settings = {}) {
  const client = new Kafka.Producer({ 'bootstrap.servers': brokers, dr_cb: true, ...settings });
  client.reports = [];
  client.on('delivery-report', (error, report) =>
    client.reports.push(error ? { ...report, error: error.code } : report),
  );
  await call(client, 'connect', {});
  return client;
}

async function consumer(group, settings = {}) {
  const client = new Kafka.KafkaConsumer({
    'bootstrap.servers': brokers,
    'group.id': group,
    'auto.offset.reset': 'earliest',
    'fetch.wait.max.ms': 100,
    ...(settings['group.protocol'] ? {} : { 'heartbeat.interval.ms': 200 }),
    ...settings,
  });
  client.setDefaultConsumeTimeout(100);
  await call(client, 'connect', {});
  return client;
}

/** Creates a topic with `records` records in each partition. */
async function topic(name, partitions, records = 0) {
  const client = admin();
  const wanted = { topic: name, num_partitions: partitions, replication_factor: 1 };
  await call(client, 'createTopic', wanted);
  client.disconnect();
  await sleep(300);
  if (records === 0) return;
  const writer = await producer();
  for (let partition = 0; partition < partitions; partition++)
    for (let n = 0; n < records; n++) writer.produce(name, partition, Buffer.from(`v${n}`));
  await call(writer, 'disconnect', 10_000);
}

async function read(client, count) {
  const records = [];
  await until(async () => {
    records.push(...(await call(client, 'consume', count - records.length)));
    return records.length === count;
  });
  return records;
}

async function committed(group, name, partitions = 1) {
  const client = await consumer(group);
  const wanted = Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }));
  const offsets = await call(client, 'committed', wanted, 10_000);
  await call(client, 'disconnect');
  return offsets.map(({ offset }) => offset ?? null);
}

const tools = { admin, attempt, call, committed, consumer, producer, read, say, sleep, topic };
module.exports = { ...tools, Kafka, brokers, errorOf, until };
