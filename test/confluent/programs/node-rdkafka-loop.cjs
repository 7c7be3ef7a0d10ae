const Kafka = require('node-rdkafka');

const settings = { 'metadata.broker.list': process.env.BROKERS };
const producer = new Kafka.Producer(settings);
producer.connect({}, () => producer.produce('other', null, Buffer.from('one')));
// The call of version 2.9, then that of later versions.
for (const times of [[1000], [1000, 500]]) {
  const consumer = new Kafka.KafkaConsumer(
    { ...settings, 'group.id': `g${times.length}` },
    { 'auto.offset.reset': 'earliest' },
  );
  consumer.connect({}, () => {
    consumer.subscribe(['other']);
    consumer._client.consumeLoop(...times, (_, message) => console.log(`${message.value}`));
  });
}
