/** The KafkaJS-compatible API. */
const { Kafka, brokers, committed, say, topic, until } = require('./kit.cjs');

const { logLevel } = Kafka.KafkaJS;
const kafka = new Kafka.KafkaJS.Kafka({
  kafkaJS: { brokers: brokers.split(','), logLevel: logLevel.NOTHING },
});

exports.eachMessage = async (name) => {
  await topic(name, 3);
  const producer = kafka.producer();
  await producer.connect();
  const messages = ['a', 'b', 'c'].map((value) => ({ key: 'k', value, headers: { h: value } }));
  say('sent', await producer.send({ topic: name, messages }));
  await producer.disconnect();
  const consumer = kafka.consumer({ kafkaJS: { groupId: name, fromBeginning: true } });
  await consumer.connect();
  await consumer.subscribe({ topics: [name] });
  const seen = [];
  await consumer.run({
    async eachMessage({ partition, message }) {
      seen.push([partition, message.offset, message.value, message.headers]);
      if (seen.length === 2) throw new Error('once');
    },
  });
  await until(() => seen.length === 4);
  await consumer.disconnect();
  say('seen', [seen, await committed(name, name, 3)]);
};

exports.eachBatch = async (name) => {
  await topic(name, 1, 3);
  await topic(`${name}-out`, 1);
  const producer = kafka.producer({ kafkaJS: { transactionalId: name } });
  const consumer = kafka.consumer({
    kafkaJS: { groupId: name, fromBeginning: true, autoCommit: false },
  });
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: [name] });
  let copied = 0;
  await consumer.run({
    async eachBatch({ batch }) {
      const transaction = await producer.transaction();
      const messages = batch.messages.map(({ value }) => ({ value }));
      await transaction.send({ topic: `${name}-out`, messages });
      const partitions = [{ partition: 0, offset: String(Number(batch.lastOffset()) + 1) }];
      await transaction.sendOffsets({ consumer, topics: [{ topic: name, partitions }] });
      await transaction.commit();
      copied += messages.length;
      if (copied === 3) say('high watermark', batch.highWatermark);
    },
  });
  await until(() => copied === 3);
  say('committed', await consumer.committed());
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
  const admin = kafka.admin();
  await admin.connect();
  say('offsets', await admin.fetchTopicOffsets(name));
  say('group', await admin.fetchOffsets({ groupId: name }));
  say('exists', await admin.createTopics({ topics: [{ topic: name }] }));
  await admin.disconnect();
};
