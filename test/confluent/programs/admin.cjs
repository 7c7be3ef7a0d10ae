const { Kafka, admin, attempt, call, consumer, read, say, sleep, topic } = require('./kit.cjs');

/** Replaces what depends on the cluster by its type. */
const varying = /^(host|port|id|leader|memberId|clientHost|base64|\w+Bits|orig_\w+|timestamp)$/;
function shape(value, key = '') {
  if (typeof value !== 'object' || value === null) return varying.test(key) ? typeof value : value;
  if (Array.isArray(value))
    return value.map((one) => shape(one, /^(repl|isr)/.test(key) ? 'id' : ''));
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, shape(one, name)]));
}

exports.topics = async (name) => {
  await topic(name, 1, 4);
  const client = admin();
  const show = (method, ...values) =>
    attempt(method, async () => shape(await call(client, method, ...values)));
  const code = async (method, ...values) =>
    say(method, await call(client, method, ...values).catch((error) => error.code));
  await show('createTopic', { topic: name, num_partitions: 1, replication_factor: 1 });
  await code('createTopic', { topic: 'x', num_partitions: 1, replication_factor: 9 });
  await show('describeTopics', [name, 'nowhere'], { includeAuthorizedOperations: true });
  const metadata = await call(client, 'getMetadata', { topic: name, allTopics: false });
  say('metadata', shape({ ...metadata, brokers: metadata.brokers.slice(0, 1) }));
  await show('deleteRecords', [{ topic: name, partition: 0, offset: 2 }], {});
  await show('deleteRecords', [{ topic: name, partition: 0, offset: 9 }], {});
  for (const offset of [Kafka.OffsetSpec.EARLIEST, Kafka.OffsetSpec.LATEST])
    await show('listOffsets', [{ topic: name, partition: 0, offset }], {});
  await show('createPartitions', name, 2);
  await code('createPartitions', name, 1);
  say('listed', (await call(client, 'listTopics')).includes(name));
  await show('deleteTopic', name);
  await sleep(300);
  await show('deleteTopic', name);
  client.disconnect();
};

exports.groups = async (name) => {
  await topic(name, 1, 2);
  const reader = await consumer(name);
  await read(reader.subscribe([name]), 2);
  const dependent = Kafka.AdminClient.createFrom(reader);
  const listed = async (options) =>
    (await call(dependent, 'listGroups', options)).groups.filter((one) => one.groupId === name);
  say('listed', [await listed({}), await listed({ matchConsumerGroupStates: [5] })]);
  const client = admin();
  const show = (method, ...values) =>
    attempt(method, async () => shape(await call(client, method, ...values)));
  await show('describeGroups', [name, 'nobody'], { includeAuthorizedOperations: true });
  await show('deleteGroups', [name]);
  await call(reader, 'disconnect');
  await show('listConsumerGroupOffsets', [{ groupId: name }], {});
  const partitions = [{ topic: name, partition: 0 }];
  await show('listConsumerGroupOffsets', [{ groupId: 'nobody', partitions }], {});
  await show('deleteGroups', [name, 'nobody']);
  client.disconnect();
};
