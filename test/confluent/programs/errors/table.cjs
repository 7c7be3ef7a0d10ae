/**
 * Runs error situations concurrently and prints one row for each. A situation gets a name for its
 * topic, group and transactional id, and `note`, which adds an outcome to its row.
 */
const kit = require('../kit.cjs');

const { call, sleep } = kit;
const flags = { isFatal: 'fatal', isRetriable: 'retriable', isTxnRequiresAbort: 'abortable' };
/** Whether these events occur depends on when librdkafka replaces its bootstrap connections. */
const ofConnections = /broker connections|transport failure/;

const describe = (error) =>
  [error.code, ...Object.keys(flags).flatMap((flag) => (error[flag] ? flags[flag] : []))].join(' ');

/** The error of a method that takes a callback, or "ok". */
const outcome = (client, method, ...values) =>
  call(client, method, ...values).then(() => 'ok', describe);

async function admin(method, ...values) {
  const client = kit.admin();
  await call(client, method, ...values);
  client.disconnect();
  await sleep(1000);
}

const topic = (name, config = {}) =>
  admin('createTopic', { topic: name, num_partitions: 1, replication_factor: 1, config });

const table = (situations) => async (title) => {
  const rows = Object.entries(situations).map(async ([label, situation], at) => {
    const notes = [];
    const clients = [];
    const open = async (opening) => {
      const client = await opening;
      clients.push(client);
      client.events = new Set();
      return client.on('event.error', ({ message }) => client.events.add(message));
    };
    const note = async (step, result) => notes.push(`${step}: ${await result}`);
    let timer;
    const late = new Promise((resolve) => {
      timer = setTimeout(() => resolve(notes.push('hangs')), 80_000);
    });
    const running = situation({ name: `${title}-${at}`, note, open });
    await Promise.race([running.catch((error) => notes.push(`throws ${error.message}`)), late]);
    clearTimeout(timer);
    for (const client of clients) {
      for (const event of client.events)
        if (!ofConnections.test(event)) notes.push(`event: ${event}`);
      client.disconnect(...(client.produce ? [100] : []), () => {});
    }
    return `${label} | ${notes.join('; ')}`;
  });
  for (const row of await Promise.all(rows)) console.log(row);
};

async function producer(open, settings) {
  const client = await open(kit.producer(settings));
  return client.setPollInterval(50);
}

/** What `produce` throws, or the outcome in the record's delivery report. */
async function send(client, name, { partition = 0, size = 1, key = null, timestamp } = {}) {
  const opaque = {};
  try {
    client.produce(name, partition, Buffer.alloc(size), key, timestamp, opaque);
  } catch (error) {
    return `throws ${error.code}`;
  }
  const report = () => client.reports.find((one) => one.opaque === opaque);
  await kit.until(report);
  return report().error ? `report ${report().error}` : 'ok';
}

/** Consumes for `ms`, and lists what came: records, and each error with its frequency. */
async function consume(client, ms = 10_000) {
  const seen = [];
  for (const end = Date.now() + ms; Date.now() < end; await sleep(50)) {
    await call(client, 'consume', 1).then(
      (records) => seen.push(...records.map(() => 'records')),
      (error) => seen.push(describe(error)),
    );
  }
  const isRepeated = (one) => one !== 'records' && seen.filter((other) => other === one).length > 2;
  const kinds = [...new Set(seen)].map((one) => (isRepeated(one) ? `${one} repeatedly` : one));
  return kinds.join(', ') || 'nothing';
}

module.exports = { admin, consume, describe, outcome, producer, send, table, topic };
