const kit = require('./kit.cjs');
const { attempt, call, committed, consumer, read, say, sleep, topic, until } = kit;

const offsetsOf = (records) => records.map(({ offset }) => offset);

exports.stored = async (name) => {
  await topic(name, 1, 10);
  const at = (offset) => [{ topic: name, partition: 0, offset }];
  const first = await consumer(name, { 'auto.commit.interval.ms': 300 });
  first.subscribe([name]);
  await read(first, 3);
  await sleep(1000);
  say('committed without polling', await committed(name, name));
  await read(first, 1);
  await call(first, 'disconnect');
  say('committed at close', await committed(name, name));
  const commits = [];
  const second = await consumer(name, {
    'enable.auto.commit': false,
    'enable.auto.offset.store': false,
    offset_commit_cb: (error, offsets) => commits.push([error?.code, offsets]),
  });
  const settle = async (label) => {
    await sleep(300);
    say(`${label} before poll`, commits.length);
    second.pause(at(0));
    await until(async () => (await call(second, 'consume', 1)) && commits.length > 0);
    say(label, commits.splice(0));
  };
  await attempt('store before subscribe', () => second.offsetsStore(at(1)));
  second.subscribe([name]);
  await attempt('store before assignment', () => second.offsetsStore(at(1)));
  say('resumes', offsetsOf(await read(second, 2)));
  second.commit();
  await settle('nothing stored');
  second.offsetsStore(at(5));
  second.commit();
  await settle('stored');
  second.commit();
  await settle('stored again');
  second.commit({ ...at(2)[0], metadata: 'note' });
  await settle('explicit');
  await attempt('committed', () => call(second, 'committed', at(0), 5000));
  second.offsetsStore(at(9));
  await call(second, 'disconnect');
  say('not committed at close', await committed(name, name));
  await attempt('closed', () => second.commit());
};

exports.positions = async (name) => {
  await topic(name, 2, 5);
  const at = (offset, partition = 0) => ({ topic: name, partition, offset });
  const client = await consumer(name, { 'enable.partition.eof': true });
  const ends = [];
  client.on('partition.eof', (end) => ends.push(end));
  say('protocol', client.rebalanceProtocol());
  await attempt('seek unassigned', () => call(client, 'seek', at(1), 1000));
  say('watermarks', client.getWatermarkOffsets(name, 0));
  client.assign([at(1)]);
  say('assigned', [client.assignments(), client.position()]);
  say('read', offsetsOf(await read(client, 2)));
  say('position', [client.position(), client.getWatermarkOffsets(name, 0)]);
  client.pause([at(0)]);
  say('paused', await call(client, 'consume', 5));
  client.resume([at(0)]);
  say('resumed', offsetsOf(await read(client, 2)));
  await call(client, 'consume', 1);
  say('ends', ends.splice(0));
  await call(client, 'seek', at(3), 1000);
  say('position after seek', client.position());
  say('after seek', offsetsOf(await read(client, 1)));
  await call(client, 'seek', at(99), 1000);
  say('out of range', offsetsOf(await read(client, 1)));
  await call(client, 'seek', at('beginning'), 1000);
  client.pause([at(0)]);
  client.unassign();
  // The commit that unassign starts is asynchronous.
  await require('./kit.cjs').sleep(3000);
  say('seek forgets the stored offset', await committed(name, name));
  client.assign([at(0), at(3, 1)]);
  say('still paused', (await read(client, 2)).map(({ partition }) => partition).join());
  await attempt('twice', () => client.incrementalAssign([at(0)]));
  await attempt('not assigned', () => client.incrementalUnassign([at(0, 7)]));
  await call(client, 'disconnect');
  const strict = await consumer(`${name}-strict`, { 'auto.offset.reset': 'error' });
  strict.assign([at()]);
  await attempt('no offset', () => read(strict, 1));
  strict.assign([at(99)]);
  await attempt('bad offset', () => read(strict, 1));
  await call(strict, 'disconnect');
};

exports.latest = async (name) => {
  await topic(name, 1, 3);
  const client = new kit.Kafka.KafkaConsumer({
    'bootstrap.servers': kit.brokers,
    'group.id': name,
  });
  await call(client, 'connect', {});
  const records = [];
  client.subscribe([name]).on('data', (record) => records.push(record));
  client.consume();
  await until(() => client.assignments().length === 1);
  await sleep(1500);
  const writer = await kit.producer();
  writer.produce(name, 0, Buffer.from('new'));
  await call(writer, 'disconnect', 5000);
  await until(() => records.length === 1);
  await call(client, 'disconnect');
  say('flowing', [offsetsOf(records), await committed(name, name)]);
};

exports.subscriptions = async (name) => {
  await topic(`${name}-a`, 1, 1);
  const client = await consumer(name);
  await attempt('empty', () => client.subscribe([]));
  await attempt('twice', () => client.subscribe(['a', 'a']));
  await attempt('bad pattern', () => client.subscribe(['^(']));
  client.subscribe([`^${name}-`, `missing-${name}`]);
  say('subscription', client.subscription());
  await attempt('missing topic', () => read(client, 1));
  say('matched', (await read(client, 1))[0].topic);
  client.unsubscribe();
  await until(() => client.assignments().length === 0);
  say('unsubscribed', client.subscription());
  await call(client, 'disconnect');
  const early = await consumer(`${name}-early`);
  early.subscribe([`late-${name}`]);
  await attempt('too early', () => read(early, 1));
  await topic(`late-${name}`, 1, 1);
  await sleep(6000);
  await attempt('created later', async () => (await call(early, 'consume', 1)).length);
  await call(early, 'disconnect');
};
