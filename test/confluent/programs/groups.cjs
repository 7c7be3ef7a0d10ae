const { Kafka, attempt, call, committed, consumer, read, say, sleep, topic, until } =
  require('./kit.cjs');

const { ERR__ASSIGN_PARTITIONS } = Kafka.CODES.ERRORS;

/** A member that logs its rebalance callbacks. `polls` keeps it calling `consume`. */
async function member(name, settings) {
  const log = [];
  const client = await consumer(name, {
    'auto.commit.interval.ms': 60_000,
    ...settings,
    rebalance_cb(error, partitions) {
      const assigns = error.code === ERR__ASSIGN_PARTITIONS;
      const protocol = this.rebalanceProtocol();
      const lost = this.assignmentLost() ? ' lost' : '';
      log.push(`${assigns ? 'assign' : 'revoke'} ${partitions.length} ${protocol}${lost}`);
      if (protocol !== 'COOPERATIVE') assigns ? this.assign(partitions) : this.unassign();
      else assigns ? this.incrementalAssign(partitions) : this.incrementalUnassign(partitions);
    },
  });
  client.subscribe([name]);
  const one = { client, log, records: 0, isPolling: true };
  one.owns = (count) => client.assignments().length === count;
  one.polls = async () => {
    while (one.isPolling) one.records += (await call(client, 'consume', 100)).length;
  };
  return one;
}

async function leave(one, loop) {
  one.isPolling = false;
  await loop;
  await call(one.client, 'disconnect');
}

const handOver = (settings, partitions) => async (name) => {
  await topic(name, partitions, 3);
  const half = Math.floor(partitions / 2);
  const first = await member(name, { 'client.id': 'a', ...settings });
  const firstLoop = first.polls();
  await until(() => first.records === 3 * partitions);
  const second = await member(name, { 'client.id': 'b', ...settings });
  const secondLoop = second.polls();
  await until(() => second.log.length > 0 && second.owns(half) && first.owns(partitions - half));
  await sleep(1000);
  say('committed at the revocation', (await committed(name, name, partitions)).sort());
  await leave(second, secondLoop);
  await until(() => first.owns(partitions));
  await sleep(1500);
  await leave(first, firstLoop);
  say('first', [first.log, first.records]);
  say('second', [second.log, second.records]);
};

exports.eager = handOver({}, 4);
exports.idle = handOver({}, 1);
exports.cooperative = handOver({ 'partition.assignment.strategy': 'cooperative-sticky' }, 4);
exports.kip848 = handOver({ 'group.protocol': 'consumer' }, 4);

const overdue = (settings) => async (name) => {
  await topic(name, 1, 5);
  const one = await member(name, { 'max.poll.interval.ms': 6000, ...settings });
  await read(one.client, 2);
  await sleep(7500);
  say('before the next poll', [one.log, one.client.assignmentLost()]);
  await attempt('poll', () => call(one.client, 'consume', 1));
  say('again', (await read(one.client, 1))[0].offset);
  say('log', one.log);
  await call(one.client, 'disconnect');
};

exports.overdue = overdue({ 'session.timeout.ms': 6000 });
exports.overdueStatic = overdue({ 'session.timeout.ms': 6000, 'group.instance.id': 'one' });
exports.overdue848 = overdue({ 'group.protocol': 'consumer' });

exports.callbacks = async (name) => {
  await topic(name, 1, 1);
  const log = [];
  const client = await consumer(name, {
    async rebalance_cb(error, partitions) {
      log.push(error.message, partitions);
      if (error.code !== ERR__ASSIGN_PARTITIONS) {
        await attempt('commit while closing', () => this.commit());
        return this.unassign();
      }
      await attempt('incremental', () => this.incrementalAssign(partitions));
      this.assign(partitions);
    },
  });
  client.subscribe([name]);
  await sleep(4500);
  say('without a poll', [log, client.assignments()]);
  await read(client, 1);
  say('assigned', client.assignments());
  await call(client, 'disconnect');
  say('log', log);
};

exports.fencedInstance = async (name) => {
  await topic(name, 1, 1);
  const settings = { 'group.instance.id': 'same' };
  const first = await consumer(name, settings);
  await read(first.subscribe([name]), 1);
  const second = await consumer(name, settings);
  await read(second.subscribe([name]), 1);
  await attempt('fenced', () => read(first, 1));
  await Promise.all([first, second].map((one) => call(one, 'disconnect')));
};
