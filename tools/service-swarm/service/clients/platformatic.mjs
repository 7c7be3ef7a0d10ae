import { Admin, Consumer, Producer, stringSerializers } from '@platformatic/kafka';
import {
  brokers,
  exit,
  exitIfTopicGrows,
  groupId,
  ifShort,
  isTransactional,
  machine,
  service,
} from '../settings.mjs';

const common = { clientId: machine, bootstrapBrokers: brokers };
let consumer;

export async function createTopics() {
  const admin = new Admin(common);
  try {
    const existing = await admin.listTopics();
    const layout = { partitions: service.partitions, replicas: service.brokers };
    for (const topic of service.ownTopics.filter((name) => !existing.includes(name)))
      await admin.createTopics({ topics: [topic], ...layout }).catch((error) => {
        if (!error.findBy?.('apiId', 'TOPIC_ALREADY_EXISTS')) throw error;
      });
  } finally {
    await admin.close();
  }
}

// Each send names its `acks`, and only transactions are idempotent: see docs/clients.md.
export async function openProducer() {
  const producer = new Producer({
    ...common,
    serializers: stringSerializers,
    ...(isTransactional && { idempotent: true, transactionalId: machine }),
  });
  // By default it claims producer id 0, and the coordinator fences every process after the first.
  const begin = () => producer.beginTransaction({ producerId: -1n, producerEpoch: -1 });
  // This aborts the open transaction of the previous process, even if no record comes.
  if (isTransactional) await (await begin()).cancel();
  return {
    send: (record) => producer.send({ messages: [record], acks: -1 }),
    async transact(record, message) {
      const transaction = await begin();
      await transaction.send({ messages: [record], acks: -1 });
      await transaction.addConsumer(consumer);
      await transaction.addOffset(message);
      await transaction.commit();
    },
    close: () => producer.close(),
  };
}

export async function consume(handle) {
  consumer = new Consumer({
    ...common,
    groupId,
    groupProtocol: service.protocol,
    // The default of 30 s ends a JoinGroup request that waits for the 60 s session of a dead member.
    ...(service.protocol === 'classic' &&
      service.timeouts === 'default' && { requestTimeout: 110_000 }),
    ...(service.isStatic && { groupInstanceId: machine }),
    ...(service.protocol === 'classic' &&
      ifShort({ sessionTimeout: 10_000, rebalanceTimeout: 12_000 })),
  });
  if (service.protocol === 'classic')
    await exitIfTopicGrows(async () => {
      const { topics } = await consumer.metadata({ topics: ['orders'], forceUpdate: true });
      return topics.get('orders').partitionsCount;
    });
  const start = { mode: 'committed', fallbackMode: 'earliest' };
  // An automatic commit would include records that the stream has only buffered.
  const stream = await consumer.consume({ topics: ['orders'], autocommit: false, ...start });
  let isStopping = false;
  let work;
  async function finish(message) {
    await handle(message);
    if (isTransactional) return;
    // `message.commit()` can wait for ever: see docs/clients.md.
    const { topic, partition, offset } = message;
    await consumer.commit({
      offsets: [{ topic, partition, offset: offset + 1n, leaderEpoch: -1 }],
    });
  }
  async function run() {
    for await (const message of stream) {
      if (isStopping) return;
      work = finish(message);
      await work;
    }
  }
  run().then(() => isStopping || exit('The stream has ended'), exit);
  return async () => {
    isStopping = true;
    await work;
    await consumer.close(true);
  };
}
