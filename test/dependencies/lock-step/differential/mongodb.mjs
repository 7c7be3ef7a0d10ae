/** Generates commands from a seed. Returns a line for each, then the change events and the data. */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { BSON, Decimal128, Double, Long, UUID } from 'mongodb';
import { choices } from './choices.mjs';

function generator({ int, pick, some }) {
  const small = () => int(4);
  const numbered = (b, one) =>
    new Map([
      ['b', b],
      ['1', one],
    ]);
  const value = () =>
    pick(
      small,
      small,
      small,
      'x',
      '$$NOW',
      '$a',
      null,
      [1, 2],
      { c: 1 },
      numbered(1, 2),
      new Double(2),
      Long.fromString('9007199254740993'),
      new Decimal128('1.10'),
      new Date(5),
      { $ref: 'a.b', $id: 1 },
    );
  const field = () => pick('a', 'a', 'b', 'b', '1', 'a.c');
  const fields = () => new Map(some(() => [pick('a', 'b', '1', '0'), value()]));
  const id = () => pick(small, small, null, () => ({ n: small() }));
  const document = () => pick(fields, () => new Map([...fields(), ['_id', id()]]));
  const filter = () =>
    pick(
      {},
      fields,
      () => ({ [field()]: value() }),
      () => ({ [field()]: value() }),
      () => ({ _id: id() }),
      () => ({ '_id.n': small() }),
      () => ({ _id: { $in: some(id) } }),
      () => ({ [pick('$or', '$and', '$nor')]: some(filter) }),
      { a: { $all: [1, 2] } },
      { a: 1, 'a.c': 1 },
      { b: { $gt: 1 } },
      { $expr: { $lt: ['$a', '$$NOW'] } },
      { $expr: { $eq: ['$a', { $literal: '$$NOW' }] } },
    );
  const operator = () =>
    pick(
      () => [pick('$set', '$set', '$setOnInsert', '$push', '$unset'), document()],
      () => ['$inc', { [field()]: 1 }],
      ['$set', { '_id.n': 1 }],
      ['$set', { at: 1 }],
      ['$setOnInsert', 1],
      () => [
        '$currentDate',
        pick({}, { at: true }, { at: false }, { at: { $type: 'date' } }, { at: 1 }),
      ],
      () => ['$rename', { a: pick('b', '_id') }],
    );
  const stage = () =>
    pick(
      { $set: { at: '$$NOW' } },
      () => ({ $set: { [field()]: { $literal: value() } } }),
      { $set: { b: { $type: '$_id' } } },
      () => ({ $set: { _id: small() } }),
      () => ({ $unset: pick('a', '_id') }),
      () => ({ $project: pick({ a: 1 }, { _id: 0 }) }),
      { $replaceWith: { a: '$b' } },
      { $replaceRoot: { newRoot: { $mergeObjects: [{ a: 1 }, '$$ROOT'] } } },
    );
  const update = () =>
    pick(
      () => new Map(some(operator)),
      () => new Map([operator()]),
      document,
      () => some(stage),
      {},
    );
  function statement() {
    const [q, u] = [filter(), update()];
    // An upsert copies several fields of its filter in a random order.
    const fieldsOf = (one) =>
      (one instanceof Map ? [...one] : Object.entries(one)).flatMap(([name, inner]) =>
        /^\$(and|n?or)$/.test(name) ? inner.flatMap(fieldsOf) : name,
      );
    const isReplacement = !Array.isArray(u) && !fieldsOf(u)[0]?.startsWith('$');
    return { q, u, upsert: (isReplacement || fieldsOf(q).length < 2) && pick(true, true, false) };
  }
  const sort = () => pick({}, numbered(1, -1), { a: -1 });
  const name = () => pick('plain', 'watched');
  return () =>
    pick(
      () => ({ insert: name(), documents: some(document), ordered: pick(true, false) }),
      () => ({
        update: name(),
        updates: some(() => ({ ...statement(), multi: int(8) === 0 })),
      }),
      () => ({ update: name(), updates: [statement()] }),
      ({ q, u, upsert } = statement()) => ({
        [pick('findAndModify', 'findandmodify')]: name(),
        query: q,
        sort: sort(),
        update: u,
        upsert,
        new: pick(true, false),
      }),
      () => ({ delete: name(), deletes: [{ q: filter(), limit: int(2) }] }),
      () => ({
        find: name(),
        filter: filter(),
        sort: sort(),
        limit: 4,
        projection: pick({}, { a: 1, at: '$$NOW' }),
      }),
      () => ({ ...pick({ count: name() }, { distinct: name(), key: 'b' }), query: filter() }),
      () => ({
        aggregate: name(),
        pipeline: [{ $match: filter() }, { $limit: 3 }, stage()],
        cursor: {},
      }),
    );
}

/** Shows each field's place and type. A generated id or time shows only that it is one. */
function shown(given, omitted = /^$/) {
  const bytes = Buffer.from(given);
  const fields = [...BSON.onDemand.parseToElements(bytes)].flatMap(
    ([type, nameAt, nameLength, at, length]) => {
      const name = bytes.toString('utf8', nameAt, nameAt + nameLength);
      const value = bytes.subarray(at, at + length);
      if (omitted.test(name)) return [];
      if (type === 3 || type === 4) return `${name}: ${shown(value, omitted)}`;
      if (type === 2) return `${name}: "${value.subarray(4, -1)}"`;
      const isGenerated =
        type === 7 || type === 17 || (type === 9 && value.readBigInt64LE() > 1e12);
      return `${name}: ${type}/${isGenerated ? 'generated' : value.toString('hex').replace(/(00)+$/, '')}`;
    },
  );
  return `{${fields.join(', ')}}`;
}

/** A driver would reorder numeric fields. */
function connectTo(url) {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname);
  async function send(command) {
    const request = Buffer.concat([Buffer.alloc(21), BSON.serialize(command)]);
    request.writeInt32LE(request.length);
    request.writeInt32LE(2013, 12);
    socket.write(request);
    let bytes = Buffer.alloc(0);
    while (bytes.length < 4 || bytes.length < bytes.readInt32LE())
      bytes = Buffer.concat([bytes, (await chunks.next()).value]);
    return bytes.subarray(21);
  }
  const chunks = socket[Symbol.asyncIterator]();
  return { send, close: () => socket.destroy() };
}

/** An error's code is compared. Its message can have generated values. */
const unshown = /^(\$clusterTime|electionId|opTime|errmsg|id|_data|postBatchResumeToken)$/;

export async function run(url, seed, count) {
  const [{ send, close }, random, lines] = [connectTo(url), choices(seed), []];
  const [next, $db, lsid] = [generator(random), `seed${seed}`, { id: new UUID() }];
  async function step(command, more) {
    // Two times in one millisecond would make an update change nothing.
    await sleep(2);
    const response = await send({ ...command, $db, lsid, ...more });
    lines.push(`${shown(BSON.serialize(command), /^getMore$/)} => ${shown(response, unshown)}`);
    return BSON.deserialize(response, { promoteLongs: false });
  }
  let [stream, txnNumber] = [undefined, 0n];
  for (const create of ['plain', 'watched']) await step({ create });
  await step({
    createIndexes: 'plain',
    indexes: [{ key: { 0: 1 }, name: 'one', unique: true, sparse: true }],
  });
  while (lines.length < count) {
    if (lines.length > count / 2)
      stream ??= await step({
        aggregate: 'watched',
        pipeline: [{ $changeStream: {} }],
        cursor: {},
      });
    const [command, retryable] = [next(), { txnNumber: ++txnNumber }];
    const transaction = { ...retryable, autocommit: false };
    const way = random.int(10);
    if (way === 0) {
      await step(command, { ...transaction, startTransaction: true });
      await step(next(), transaction);
      const end = random.pick({ commitTransaction: 1 }, { abortTransaction: 1 });
      await step(end, { ...transaction, $db: 'admin' });
    } else if (way === 1) for (const _ of [1, 2]) await step(command, retryable);
    else await step(command);
  }
  const getMore = {
    getMore: stream.cursor.id,
    collection: 'watched',
    batchSize: 1,
    maxTimeMS: 300,
  };
  while ((await step(getMore)).cursor.nextBatch.length > 0);
  for (const find of ['plain', 'watched']) await step({ find, batchSize: 10_000 });
  close();
  return lines;
}
