/** Errors of consumers, with both group protocols. */
const { call, consumer, read, sleep, until } = require('../kit.cjs');
const { deny } = require('./acls.cjs');
const { admin, consume, outcome, producer, send, table, topic } = require('./table.cjs');

function attempt(action) {
  try {
    action();
    return 'ok';
  } catch (error) {
    return `throws ${error.code}`;
  }
}

/** Gives `run` the steps of a consumer whose topic has one record. */
const withProtocol =
  (base) =>
  ({ before, ...settings }, run) =>
  async ({ name, note, open }) => {
    await topic(name);
    await send(await producer(open), name);
    const commits = [];
    const another = (more) =>
      open(
        consumer(name, {
          offset_commit_cb: (error) => commits.push(error?.code ?? 'ok'),
          'enable.auto.commit': false,
          ...base,
          ...settings,
          ...more,
        }),
      );
    const allow = await before?.(name);
    const client = await another();
    const at = (more) => ({ topic: name, partition: 0, ...more });
    await run({
      name,
      note,
      client,
      another,
      allow,
      at,
      join: () => read(client.subscribe([name]), 1),
      consumed: (ms) => note('consume', consume(client, ms)),
      async commit(offsets = at({ offset: 1 })) {
        client.commit(offsets);
        await sleep(1000);
        await note('consume', consume(client, 5000));
        await note('commit', commits.splice(0).join() || 'no callback');
      },
    });
  };

function situations(on, pollLimit) {
  const subscribed = (settings, topics = (name) => [name]) =>
    on(settings, ({ client, name, consumed }) => {
      client.subscribe(topics(name));
      return consumed();
    });
  const assigned = (settings, place) =>
    on(settings, ({ client, at, consumed }) => {
      client.assign([at(place)]);
      return consumed();
    });
  const joined = (settings, run) =>
    on(settings, async (steps) => {
      await steps.join();
      await run(steps);
    });
  const denying = (operation, resource) => ({ before: (name) => deny(operation, resource, name) });
  const deniedLater = (operation, resource) =>
    joined({}, async ({ name, consumed, commit }) => {
      await deny(operation, resource, name);
      await consumed();
      await commit();
    });
  const allowedLater = (operation, resource) =>
    on(denying(operation, resource), async ({ client, name, note, consumed, allow }) => {
      client.subscribe([name]);
      await consumed();
      await allow();
      await note('records', (await consume(client, 12_000)).includes('records'));
    });
  const asked = (settings, method, values) =>
    on(settings, ({ client, at, note }) =>
      note(method, outcome(client, method, ...values(at), 3000)),
    );
  const noReset = { 'auto.offset.reset': 'error' };
  return {
    'missing topic': subscribed({}, (name) => [`${name}-missing`]),
    'missing topic beside another': subscribed({}, (name) => [name, `${name}-missing`]),
    'invalid topic name': subscribed({}, () => ['no/topic']),
    'pattern without a match': subscribed({}, () => ['^nothing.*']),
    'group hidden': subscribed(denying('all', 'group')),
    'group denied': subscribed(denying('read', 'group')),
    'topic hidden': subscribed(denying('all', 'topic')),
    'read denied': subscribed(denying('read', 'topic')),
    'no offset and no reset': subscribed(noReset),
    'assigned: offset out of range': assigned(noReset, { offset: 50 }),
    'assigned: offset out of range with a reset': assigned({}, { offset: 50 }),
    'assigned: missing partition': assigned({}, { partition: 7, offset: 0 }),
    'assigned: missing topic': assigned(
      { 'topic.metadata.propagation.max.ms': 2000 },
      { topic: 'missing', offset: 0 },
    ),
    'assigned: read denied': assigned(denying('read', 'topic'), { offset: 0 }),
    'assigned: topic hidden': assigned(denying('all', 'topic'), { offset: 0 }),
    'assigned: missing partition, from its committed offset': assigned(
      {},
      { partition: 7, offset: -1000 },
    ),
    'assigned: topic hidden, from its committed offset': assigned(denying('all', 'topic'), {
      offset: -1000,
    }),
    'assigned: missing partition of a known topic': on({}, async ({ client, at, consumed }) => {
      await read(client.assign([at({ offset: 0 })]), 1);
      client.assign([at({ partition: 7, offset: 0 })]);
      await consumed();
    }),
    'seek() out of range': on(noReset, async ({ client, at, note, consumed }) => {
      await read(client.assign([at({ offset: 0 })]), 1);
      await note('seek', outcome(client, 'seek', at({ offset: 50 }), 3000));
      await consumed();
    }),
    'topic hidden from a member': deniedLater('all', 'topic'),
    'group hidden from a member': deniedLater('all', 'group'),
    'assigned: group hidden': assigned(denying('all', 'group'), { offset: -1000 }),
    'group denied to a member': deniedLater('read', 'group'),
    'read denied to a member': deniedLater('read', 'topic'),
    'group allowed again': allowedLater('all', 'group'),
    'read allowed again': allowedLater('read', 'topic'),
    'topic deleted': joined({}, async ({ name, consumed }) => {
      await admin('deleteTopic', name);
      await consumed();
    }),
    'topic deleted, with frequent refreshes': joined(
      { 'topic.metadata.refresh.interval.ms': 2000 },
      async ({ name, consumed }) => {
        await admin('deleteTopic', name);
        await consumed();
      },
    ),
    'commit without offsets': on({}, ({ commit }) => commit(null)),
    'commit for a missing topic': joined({}, ({ at, commit }) =>
      commit(at({ topic: 'missing', offset: 1 })),
    ),
    'commit for a missing partition too': joined({}, ({ at, commit }) =>
      commit([at({ offset: 1 }), at({ partition: 7, offset: 1 })]),
    ),
    'commit with too much metadata': joined({}, ({ at, commit }) =>
      commit([at({ offset: 1, metadata: 'm'.repeat(5000) })]),
    ),
    'commit for a hidden group': on(denying('all', 'group'), ({ commit }) => commit()),
    'commit of a non-member': on({}, async ({ another, name, commit }) => {
      await read((await another()).subscribe([name]), 1);
      await commit();
    }),
    'commit after unsubscribe()': joined({}, async ({ client, commit }) => {
      client.unsubscribe();
      await sleep(2000);
      await commit();
    }),
    'commit after max.poll.interval.ms': joined(pollLimit, async ({ commit }) => {
      await sleep(9000);
      await commit();
    }),
    'commit of a static member after max.poll.interval.ms': joined(
      { ...pollLimit, 'group.instance.id': 'one' },
      async ({ commit }) => {
        await sleep(9000);
        await commit();
      },
    ),
    'instance id in use': joined({ 'group.instance.id': 'one' }, async (steps) => {
      await steps.note('second', consume((await steps.another()).subscribe([steps.name])));
      await steps.commit();
      await steps.note(
        'subscribe',
        attempt(() => steps.client.subscribe([steps.name])),
      );
    }),
    'full group': on({}, async ({ another, client, name, consumed }) => {
      const members = await Promise.all([1, 2, 3].map(() => another()));
      for (const member of members) member.subscribe([name]);
      await until(() => members.some((member) => member.assignments().length > 0));
      await sleep(2000);
      client.subscribe([name]);
      await consumed();
    }),
    'committed() of a hidden group': asked(denying('all', 'group'), 'committed', (at) => [[at()]]),
    'committed() of a hidden topic': on(denying('all', 'topic'), async ({ client, at, note }) => {
      const found = await call(client, 'committed', [at(), at({ topic: 'missing' })], 10_000);
      await note(
        'committed',
        found.map((one) => one.message ?? one.topic),
      );
    }),
    'watermarks of a hidden topic': asked(
      denying('all', 'topic'),
      'queryWatermarkOffsets',
      (at) => [at().topic, 0],
    ),
    'watermarks of a missing topic': asked({}, 'queryWatermarkOffsets', () => ['missing', 0]),
    'offsetsForTimes() of a missing partition': asked({}, 'offsetsForTimes', (at) => [
      [at({ partition: 7, offset: 0 })],
    ]),
    'seek() without an assignment': asked({}, 'seek', (at) => [at({ offset: 0 })]),
  };
}

const classic = withProtocol({});
const modern = withProtocol({ 'group.protocol': 'consumer' });
const refused = ({ client, name, consumed }) => {
  client.subscribe([name]);
  return consumed();
};

exports.classicErrors = table({
  ...situations(classic, { 'max.poll.interval.ms': 6000, 'session.timeout.ms': 6000 }),
  'session.timeout.ms below the limit': classic({ 'session.timeout.ms': 1000 }, refused),
  'commit of a cooperative member after max.poll.interval.ms': classic(
    {
      'partition.assignment.strategy': 'cooperative-sticky',
      'max.poll.interval.ms': 6000,
      'session.timeout.ms': 6000,
    },
    async ({ join, commit }) => {
      await join();
      await sleep(9000);
      await commit();
    },
  ),
  'group denied for longer than the session': classic(
    { 'session.timeout.ms': 6000 },
    async ({ name, join, consumed }) => {
      await join();
      await deny('read', 'group', name);
      await consumed(20_000);
    },
  ),
  'no common assignor': classic({ 'partition.assignment.strategy': 'range' }, async (steps) => {
    const first = await steps.another({ 'partition.assignment.strategy': 'roundrobin' });
    await read(first.subscribe([steps.name]), 1);
    await refused(steps);
  }),
});

exports.consumerProtocolErrors = table({
  ...situations(modern, { 'max.poll.interval.ms': 6000 }),
  'unknown assignor': modern({ 'group.remote.assignor': 'none' }, refused),
  'pattern that the broker rejects': modern({}, (steps) => refused({ ...steps, name: '^(a)\\1' })),
});
