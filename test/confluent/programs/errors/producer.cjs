/** Errors of producers without transactions, each with and without idempotence. */
const { committed, sleep } = require('../kit.cjs');
const { deny } = require('./acls.cjs');
const { admin, outcome, producer, send, table, topic } = require('./table.cjs');

const small = { 'max.message.bytes': '1000' };
const shortGrace = { 'topic.metadata.propagation.max.ms': 2000 };

const situations = (base) => {
  /** `run` gets a producer and a topic. With `config: null`, the topic does not exist. */
  const on =
    ({ config = {}, ...settings }, run) =>
    async ({ name, note, open }) => {
      if (config !== null) await topic(name, config);
      const client = await producer(open, { ...base, ...settings });
      const sent = (step, record, to = name) => note(step, send(client, to, record));
      await run({ client, name, note, sent });
    };
  const rejected = (settings, record) =>
    on(settings, async ({ sent }) => {
      await sent('send', record);
      await sent('next', { key: 'k' });
    });
  const denied = (operation) =>
    on({}, async ({ name, sent }) => {
      await deny(operation, 'topic', name);
      await sent('send');
      await sent('next');
    });
  return {
    'record above the limit of the topic': rejected({ config: small }, { size: 2000 }),
    'record above message.max.bytes': rejected({ 'message.max.bytes': 1000 }, { size: 2000 }),
    'record without a key in a compacted topic': rejected({
      config: { 'cleanup.policy': 'compact' },
    }),
    'timestamp out of range': rejected(
      { config: { 'message.timestamp.before.max.ms': '60000' } },
      { timestamp: 1000 },
    ),
    'batch above the limit of the topic': on({ config: small, 'linger.ms': 300 }, async (row) => {
      await row.sent('first');
      const batch = [1, 2, 3].map(() => send(row.client, row.name, { size: 600 }));
      await row.note('batch', Promise.all(batch));
      await row.sent('next');
    }),
    'one invalid record in a batch': on(
      { config: { 'cleanup.policy': 'compact' }, 'linger.ms': 300 },
      async ({ client, name, note, sent }) => {
        await sent('first', { key: 'k' });
        await note('batch', Promise.all(['k', null].map((key) => send(client, name, { key }))));
      },
    ),
    'missing partition': on({}, async ({ sent }) => {
      await sent('send', { partition: 7 });
      await sent('next', { partition: 7 });
    }),
    'missing topic': rejected({ config: null, ...shortGrace }),
    'missing topic until the message times out': rejected({
      config: null,
      'message.timeout.ms': 2000,
    }),
    'invalid topic name': on({ config: null }, async ({ sent }) => {
      await sent('send', {}, 'no/topic');
      await sent('next', {}, 'no/topic');
    }),
    'internal topic': on({ config: null, ...shortGrace }, async ({ name, sent }) => {
      await committed(name, name);
      await sent('send', {}, '__consumer_offsets');
    }),
    'deleted topic': on({ ...shortGrace, 'message.timeout.ms': 15_000 }, async ({ name, sent }) => {
      await sent('first');
      await admin('deleteTopic', name);
      await sleep(2000);
      await sent('send');
      await sent('next');
    }),
    'write denied': denied('write'),
    'topic hidden': denied('all'),
    'write denied and allowed again': on(
      { 'topic.metadata.refresh.interval.ms': 2000 },
      async ({ name, sent }) => {
        await sent('first');
        const allow = await deny('write', 'topic', name);
        await sent('send');
        await allow();
        await sleep(5000);
        await sent('after a refresh');
      },
    ),
    'write allowed again without a refresh': on({}, async ({ name, sent }) => {
      const allow = await deny('write', 'topic', name);
      await sent('send');
      await allow();
      await sent('next');
      await sleep(3000);
      await sent('later');
    }),
    'full queue': on({ 'queue.buffering.max.messages': 1 }, ({ client, name, note }) =>
      note('two', Promise.all([send(client, name), send(client, name)])),
    ),
    'flush times out': on({ config: null }, async ({ client, name, note }) => {
      client.produce(name, 0, null);
      await note('flush', outcome(client, 'flush', 500));
    }),
  };
};

exports.producerErrors = table({
  ...situations({}),
  async 'acks=0 and a denied write'({ name, note, open }) {
    await topic(name);
    await deny('write', 'topic', name);
    await note('send', send(await producer(open, { acks: 0 }), name));
  },
  async 'acks=2'({ name, note, open }) {
    await topic(name);
    await note('send', send(await producer(open, { acks: 2 }), name));
  },
});
exports.idempotentErrors = table(situations({ 'enable.idempotence': true }));
