/** Errors of transactional producers, and whether the producer can go on after each. */
const { call, consumer, sleep, until } = require('../kit.cjs');
const { deny } = require('./acls.cjs');
const { admin, outcome, producer, send, table, topic } = require('./table.cjs');

const timeoutMs = 15_000;

/** Gives `run` the steps of a producer. Each step notes its outcome. */
const on =
  ({ config = {}, ...settings }, run) =>
  async ({ name, note, open }) => {
    await topic(name, config);
    const another = () => producer(open, { 'transactional.id': name, ...settings });
    const client = await another();
    const step =
      (label) =>
      (ms = timeoutMs) =>
        note(label, outcome(client, `${label}Transaction`, ms));
    const steps = {
      name,
      note,
      client,
      reader: (more) => open(consumer(name, more)),
      init: (ms = 30_000) => note('init', outcome(client, 'initTransactions', ms)),
      begin: () => note('begin', outcome(client, 'beginTransaction')),
      sent: (record, to = name) => note('send', send(client, to, record)),
      commit: step('commit'),
      abort: step('abort'),
      async offsets(reader, of = name, ms = timeoutMs) {
        const offsets = [{ topic: of, partition: 0, offset: 1 }];
        const member = reader ?? (await steps.reader());
        await note('offsets', outcome(client, 'sendOffsetsToTransaction', offsets, member, ms));
      },
      fence: async () => call(await another(), 'initTransactions', timeoutMs),
    };
    await run(steps);
    await sleep(500);
  };

/** Runs `fail` in an open transaction, then tries to commit, to abort and to run the next one. */
const within = (settings, fail) =>
  on(settings, async (steps) => {
    await call(steps.client, 'initTransactions', 30_000);
    await call(steps.client, 'beginTransaction');
    await fail(steps);
    await steps.commit();
    await steps.abort();
    await steps.begin();
    await steps.sent({ key: 'k' });
    await steps.commit();
  });

/** Runs `fail` after a first record, and then the step called `next`. */
const afterRecord = (fail, next, settings = {}) =>
  within(settings, async (steps) => {
    await steps.sent();
    await fail(steps);
    await steps[next]?.();
  });

const rejected = (settings, record, suffix = '') =>
  within(settings, async ({ name, sent }) => {
    await sent(record, name + suffix);
    await sent({ key: 'k' });
  });

const deniedTopic = (operation) =>
  within({}, async ({ name, sent }) => {
    await topic(`${name}-denied`);
    await deny(operation, 'topic', `${name}-denied`);
    await sent({}, `${name}-denied`);
    await sent();
  });

const deniedInit = (operation) =>
  on({}, async ({ name, init, begin, sent }) => {
    await deny(operation, 'transactionalId', name);
    await init(timeoutMs);
    await init(1000);
    await begin();
    await sent();
  });

const fence = (steps) => steps.fence();
const denyId = ({ name }) => deny('write', 'transactionalId', name);
const expire = () => sleep(18_000);
const short = { 'transaction.timeout.ms': 6000 };

exports.transactionErrors = table({
  'record above the limit of the topic': rejected(
    { config: { 'max.message.bytes': '1000' } },
    { size: 2000 },
  ),
  'record above message.max.bytes': rejected({ 'message.max.bytes': 1000 }, { size: 2000 }),
  'invalid record': rejected({ config: { 'cleanup.policy': 'compact' } }, {}),
  'missing partition': rejected({}, { partition: 7 }),
  'missing topic': rejected({ 'topic.metadata.propagation.max.ms': 2000 }, {}, '-missing'),
  'message times out': rejected({ 'message.timeout.ms': 5000 }, {}, '-missing'),
  'invalid topic name': rejected({}, {}, '/'),
  'write denied': deniedTopic('write'),
  'topic hidden': deniedTopic('all'),
  'write denied after a record': afterRecord(async ({ name, sent }) => {
    await deny('write', 'topic', name);
    await sent();
    // Until its next look-up of the topic, librdkafka rejects records itself.
    await sleep(3000);
  }),
  'write denied after an aborted transaction': within({}, async ({ name, sent, abort, begin }) => {
    await topic(`${name}-denied`);
    await deny('write', 'topic', `${name}-denied`);
    for (const step of [sent, abort, begin]) await step();
    await sent({}, `${name}-denied`);
  }),
  'second abort after a rejected record': within(
    { config: { 'cleanup.policy': 'compact' } },
    async ({ sent, abort, begin }) => {
      await sent({ key: 'k' });
      for (const step of [sent, abort, begin]) await step();
      await sent({ key: 'k' });
    },
  ),
  'topic deleted': afterRecord(
    ({ name }) => admin('deleteTopic', name).then(() => sleep(2000)),
    'sent',
    { 'topic.metadata.propagation.max.ms': 2000 },
  ),
  'write denied during the commit': within({}, async ({ client, name }) => {
    await deny('write', 'topic', name);
    client.produce(name, 0, null);
  }),
  'fenced before the first record': within({}, async ({ fence, sent }) => {
    await fence();
    await sent();
  }),
  'fenced in an empty transaction': within({}, fence),
  'fenced before a record': afterRecord(fence, 'sent'),
  'fenced before offsets': afterRecord(fence, 'offsets'),
  'fenced before the commit': afterRecord(fence),
  'fenced before the abort': afterRecord(fence, 'abort'),
  'expired before a record': afterRecord(expire, 'sent', short),
  'expired before the commit': afterRecord(expire, null, short),
  'expired before the abort': afterRecord(expire, 'abort', short),
  'id denied before a record': afterRecord(denyId, 'sent'),
  'id denied before offsets': afterRecord(denyId, 'offsets'),
  'id denied before the commit': afterRecord(denyId),
  'id denied at the start': deniedInit('write'),
  'id hidden at the start': deniedInit('all'),
  'offsets of a denied group': afterRecord(({ name }) => deny('read', 'group', name), 'offsets'),
  'only offsets of a denied group': within({}, async ({ name, offsets }) => {
    await deny('all', 'group', name);
    await offsets();
  }),
  'offsets of a denied topic': afterRecord(({ name }) => deny('read', 'topic', name), 'offsets'),
  'offsets of a missing topic': afterRecord(({ name, offsets }) =>
    offsets(null, `${name}-missing`, 3000),
  ),
  'offsets of a consumer that left its group': afterRecord(async ({ name, reader, offsets }) => {
    const member = await reader({ 'session.timeout.ms': 6000, 'max.poll.interval.ms': 6000 });
    member.subscribe([name]);
    await until(async () => (await call(member, 'consume', 1)) && member.assignments().length > 0);
    await sleep(9000);
    await offsets(member);
  }),
  'transaction.timeout.ms above the limit': on({ 'transaction.timeout.ms': 2e9 }, async (steps) => {
    await steps.init();
    await steps.begin();
  }),
  'calls in the wrong state': on({}, async ({ begin, commit, abort, sent, offsets, init }) => {
    for (const step of [begin, commit, abort, sent, offsets, init, init, sent, offsets])
      await step();
  }),
  'commit times out': within({ 'message.timeout.ms': 5000 }, async (steps) => {
    steps.client.produce(`${steps.name}-missing`, 0, null);
    await steps.commit(500);
    await steps.abort();
    await steps.begin();
    await steps.sent();
  }),
  'abort with a queued record': within({}, async ({ client, name, note, abort }) => {
    const report = send(client, `${name}-missing`);
    await abort();
    await note('queued', report);
  }),
});
