const kit = require('./kit.cjs');
const { Kafka, attempt, brokers, call, committed, consumer, producer, read, say, sleep } = kit;
const { topic, until } = kit;

const value = Buffer.from('v');

exports.partitioners = async (name) => {
  await topic(name, 7);
  const keys = ['a', 'order-17', 'käse', '0123456789abcdef', 'zz', 'account:42'];
  const hashing = ['consistent', 'murmur2', 'fnv1a'];
  for (const partitioner of [null, ...hashing, 'murmur2_random', 'fnv1a_random']) {
    const client = await producer(partitioner ? { partitioner } : {});
    const all = partitioner === null ? keys : [...keys, ''];
    for (const [at, key] of all.entries()) client.produce(name, null, value, key, null, at);
    await call(client, 'disconnect', 10_000);
    const reports = client.reports.sort((a, b) => a.opaque - b.opaque);
    say(partitioner ?? 'default', reports.map(({ partition }) => partition).join(' '));
  }
  for (const partitioner of ['consistent_random', ...hashing]) {
    const client = await producer({ partitioner, 'sticky.partitioning.linger.ms': 5000 });
    for (let n = 0; n < 20; n++) client.produce(name, null, value);
    await call(client, 'disconnect', 10_000);
    const used = new Set(client.reports.map(({ partition }) => partition));
    say(`${partitioner} without keys`, hashing.includes(partitioner) ? [...used] : used.size);
  }
};

exports.reports = async (name) => {
  await topic(name, 1);
  const client = await producer({ dr_msg_cb: true, 'queue.buffering.max.messages': 2 });
  client.produce(name, 0, value, 'k', 1_700_000_000_000, { n: 1 }, [{ h: 'x' }, { h: value }]);
  client.produce(name, 0, null, null, 1_700_000_000_001);
  await sleep(1000);
  say('before poll', client.reports.length);
  await attempt('full', () => client.produce(name, 0, value));
  client.poll();
  await until(() => client.reports.length === 2);
  say('reports', client.reports);
  await attempt('large', () => client.produce(name, 0, Buffer.alloc(1_000_001)));
  await attempt('partition', () => client.produce(name, 5, value));
  await attempt('text', () => client.produce(name, 0, 'text'));
  await attempt('timestamp', () => client.produce(name, 0, value, null, 'now'));
  await attempt('watermarks', () => call(client, 'queryWatermarkOffsets', name, 0, 5000));
  await attempt('no watermarks', () => call(client, 'queryWatermarkOffsets', name, 3, 1000));
  await call(client, 'disconnect', 1000);
  const reader = await consumer(name);
  reader.assign([{ topic: name, partition: 0 }]);
  say('records', await read(reader, 2));
  const times = [1_700_000_000_001, 1_900_000_000_000].map((offset) => [
    { topic: name, partition: 0, offset },
  ]);
  for (const one of times) await attempt('time', () => call(reader, 'offsetsForTimes', one, 5000));
  await call(reader, 'disconnect');
};

exports.undeliverable = async (name) => {
  await topic(name, 1);
  const outcome = async (label, settings, to, partition) => {
    const client = await producer({ 'allow.auto.create.topics': false, ...settings });
    client.produce(to, partition, value, null, 1);
    await attempt(`${label} flush`, () => call(client, 'flush', 4000));
    await sleep(50);
    say(label, client.reports);
    if (label === 'unknown') await attempt('again', () => client.produce(to, null, value));
    await call(client, 'disconnect', 0);
  };
  await outcome('timeout', { 'message.timeout.ms': 500 }, 'nowhere', null);
  await outcome('unknown', { 'topic.metadata.propagation.max.ms': 500 }, 'nowhere', null);
  await outcome('waiting', {}, 'nowhere', null);
  await outcome('acks=0', { acks: 0 }, name, 0);
  await outcome('only errors', { 'delivery.report.only.error': true }, name, 0);
};

exports.transactions = async (name) => {
  await topic(name, 1);
  const plain = await producer();
  await attempt('not transactional', () => call(plain, 'initTransactions', 5000));
  await call(plain, 'disconnect', 0);
  const client = await producer({ 'transactional.id': name });
  await attempt('begin before init', () => call(client, 'beginTransaction'));
  await call(client, 'initTransactions', 30_000);
  await attempt('produce outside', () => client.produce(name, 0, value));
  await attempt('commit outside', () => call(client, 'commitTransaction', 5000));
  await attempt('abort outside', () => call(client, 'abortTransaction', 5000));
  await call(client, 'beginTransaction');
  await attempt('begin twice', () => call(client, 'beginTransaction'));
  client.produce(name, 0, Buffer.from('aborted'));
  await call(client, 'flush', 10_000);
  await call(client, 'abortTransaction', 10_000);
  await call(client, 'beginTransaction');
  client.produce(name, 0, Buffer.from('committed'));
  const reader = await consumer(name);
  const offsets = [{ topic: name, partition: 0, offset: 1 }];
  await call(client, 'sendOffsetsToTransaction', offsets, reader, 30_000);
  await call(client, 'commitTransaction', 10_000);
  say('offsets', await committed(name, name));
  reader.assign([{ topic: name, partition: 0, offset: 0 }]);
  say('read', (await read(reader, 1))[0].value);
  await sleep(500);
  await call(reader, 'consume', 1);
  await call(reader, 'disconnect');
  say('commit passes the marker', await committed(name, name));
  await call(client, 'beginTransaction');
  client.produce(name, 0, value);
  await call(client, 'flush', 10_000);
  const successor = await producer({ 'transactional.id': name });
  await call(successor, 'initTransactions', 30_000);
  const fenced = await call(client, 'commitTransaction', 10_000).catch((error) => error);
  say('fenced', { ...kit.errorOf(fenced), message: undefined });
  await attempt('produce when fenced', () => client.produce(name, 0, value));
  await Promise.all([client, successor].map((one) => call(one, 'disconnect', 0)));
};

exports.streams = async (name) => {
  await topic(name, 1);
  const settings = { 'bootstrap.servers': brokers };
  const output = Kafka.createWriteStream(settings, {}, { topic: name });
  for (const text of ['a', 'b', 'c']) output.write(Buffer.from(text));
  await new Promise((resolve) => output.end().on('close', resolve));
  const high = new Kafka.HighLevelProducer(settings);
  await call(high, 'connect', {});
  say('offset', await call(high, 'produce', name, null, Buffer.from('d'), null, Date.now()));
  await call(high, 'disconnect', 1000);
  const input = Kafka.createReadStream(
    { ...settings, 'group.id': name },
    { 'auto.offset.reset': 'earliest' },
    { topics: [name] },
  );
  const values = [];
  input.on('data', (record) => values.push(record.value));
  await until(() => values.length === 4);
  await new Promise((resolve) => input.close(resolve));
  say('values', [values, await committed(name, name)]);
};
