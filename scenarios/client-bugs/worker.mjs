/**
 * Works on `orders` in a group by kafkajs, and tells what its consumer does. HABIT says how: `plain`;
 * `collects` and commits every two seconds what is done; `rests` now and then, by `stop` and `run`;
 * `newest` begins where kafkajs does by default.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { report } from 'ordeal/process';

const { BROKERS, HABIT, MACHINE: clientId } = process.env;
const kafka = new Kafka({
  clientId,
  brokers: BROKERS.split(','),
  requestTimeout: 3_000,
  retry: { maxRetryTime: 1_000 },
  logLevel: logLevel.ERROR,
});
const times = {
  sessionTimeout: 6_000,
  rebalanceTimeout: 6_000,
  heartbeatInterval: 1_000,
  maxWaitTimeInMs: 500,
};
const consumer = kafka.consumer({ groupId: 'billing', retry: { retries: 2 }, ...times });
const { COMMIT_OFFSETS, CRASH, GROUP_JOIN } = consumer.events;
consumer.on(GROUP_JOIN, ({ payload }) => {
  report('joined', { partitions: payload.memberAssignment.orders ?? [] });
});
consumer.on(COMMIT_OFFSETS, ({ payload }) => {
  for (const { partition } of payload.topics[0].partitions)
    report('committed', { partition: Number(partition) });
});
consumer.on(CRASH, ({ payload: { error, restart } }) => {
  report('crashed', { error: error.message, restart });
});

const done = new Map();
async function eachMessage({ topic, partition, message }) {
  const offset = Number(message.offset);
  report('read', { partition, offset });
  await pause(40);
  done.set(partition, { topic, partition, offset: String(offset + 1) });
}

function run() {
  report('runs');
  return consumer.run({ eachMessage, autoCommit: HABIT !== 'collects' });
}

await consumer.connect();
await consumer.subscribe({ topics: ['orders'], fromBeginning: HABIT !== 'newest' });
await run();
// As a service with a port would, it lives on whatever its consumer does.
for (;;) {
  await pause(2_000);
  if (HABIT === 'collects') {
    const offsets = [...done.values()];
    done.clear();
    await consumer.commitOffsets(offsets).catch(() => {});
  } else if (HABIT === 'rests') {
    await pause(Math.random() * 6_000);
    await consumer.stop();
    report('stopped');
    await pause(3_000);
    await run();
  }
}
