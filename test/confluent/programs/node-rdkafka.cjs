const Kafka = require('node-rdkafka');

const settings = { 'metadata.broker.list': process.env.BROKERS };
const producer = new Kafka.HighLevelProducer(settings);
const consumer = new Kafka.KafkaConsumer(
  { ...settings, 'group.id': 'g' },
  { 'auto.offset.reset': 'earliest' },
);

function poll() {
  consumer.consume(1, (_, [message]) => {
    if (message === undefined) return poll();
    console.log(`${message.offset} ${message.value}`);
    consumer.commitMessage(message).disconnect();
  });
}

const admin = Kafka.AdminClient.create(settings);
admin.createTopic({ topic: 'made', num_partitions: 1, replication_factor: 1 }, () => {
  admin.disconnect();
  producer.connect({}, () => {
    producer.produce('made', null, Buffer.from('one'), 'k', Date.now(), () => {
      producer.disconnect();
      consumer.connect({}, () => {
        consumer.subscribe(['made']);
        poll();
      });
    });
  });
});
