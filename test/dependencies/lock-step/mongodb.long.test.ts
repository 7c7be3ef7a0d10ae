import { describe, expect, it } from 'vitest';
import { mongodb } from '../../../src/mongodb.ts';
import { crash, lacks, runClient } from './kit.ts';

const run = (name, options = {}, more = {}) =>
  runClient('./mongodb-clients.mjs', name, mongodb(options), more);

describe.skipIf(lacks(mongodb()))('mongodb() (needs mongod)', () => {
  it('gives the same responses twice, with virtual times and cursors', async () => {
    const [first, second] = [await run('values'), await run('values')];
    expect(first).toMatchObject({ verdict: 'pass', facts: { count: 153, isOnTime: true } });
    expect(second.digest).toBe(first.digest);
    expect(first.standIns[0].message).toMatch(/^MongoDB \d/);
  });

  it('makes a write wait for a transaction, in virtual time', async () => {
    const [first, second] = [await run('locks'), await run('locks')];
    expect(first.facts).toEqual({ code: 112, waitedS: 1, n: 11 });
    expect(second.digest).toBe(first.digest);
  });

  it('keeps committed documents in a crash, and no others', async () => {
    expect((await run('crash', {}, crash)).facts).toEqual({ code: 251, ids: ['committed'] });
  });

  it.each([
    ['mongodb+srv://user:pass-1234@cluster0.example.test/shop', 'cluster0.example.test:27017'],
    [
      'mongodb://u:pass-1234@localhost/shop?replicaSet=mine&authMechanism=SCRAM-SHA-1',
      'localhost:27017',
    ],
  ])('fits %s, and runs its init script', async (MONGO_URL, address) => {
    const init = `db.createUser({ user: process.env.USER }); const items = db.getCollection('items');
      items.createIndex({ n: 1 }, { unique: true }); db.items.insertOne({ n: 1, at: new Date() });`;
    const { facts } = await run(
      'seeded',
      { init },
      { env: { MONGO_URL }, addresses: { db: [address] } },
    );
    expect(facts).toEqual({ code: 11000, count: 2 });
  });

  it('checks invariants on committed documents', async () => {
    const invariant = (name, holds) => ({ name, holds, when: 'each-commit' });
    const invariants = [
      invariant('never aborted', (find) => find('items').every(({ n }) => n !== 0)),
      invariant('small', (find) => find('items').every(({ n }) => n < 11)),
    ];
    const { violations } = await run('locks', { invariants });
    expect(violations.map(({ about }) => about.cause)).toEqual(['small']);
  });

  it('names what cannot work, and what can differ', async () => {
    expect(await run('watch')).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('a change stream is not supported'),
    });
    expect((await run('sample')).warnings[0].rule).toBe('server-not-deterministic');
  });
});

it('rejects a script that it cannot translate, and a missing program', async () => {
  expect(() => mongodb({ init: "\nrequire('fs')" })).toThrow("init: line 2: require('fs') is not");
  await expect(run('values', { program: '/absent/mongod' })).rejects.toThrow(
    'machines.db: /absent/mongod is not a program',
  );
});
