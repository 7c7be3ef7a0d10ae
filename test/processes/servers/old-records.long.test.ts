import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { aggregate, flow, latest, trial } from '../../../src/index.ts';
import { base, billing, id, order, program, topics } from '../../kafka-services/kit.ts';
import { hasSupervisor, phases } from '../kit.ts';

const http = 'http://api:8080/';
/** It loads the rows of a dump in its folder, and adds the body of each POST. */
const server = `const rows = JSON.parse(fs.readFileSync('dump'));
  http.createServer(async (request, response) => {
    if (request.method === 'POST') rows.push(await require('stream/consumers').text(request));
    response.end(JSON.stringify(rows));
  }).listen(process.env.PORT)`;
const read = async ({ store }) => (await fetch(`http://${store.address}`)).json();

function storeWith(rows) {
  const cwd = mkdtempSync(join(tmpdir(), 'ordeal-dump-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'dump'), JSON.stringify(rows));
  return { command: ['node', '-e', server], cwd, server: { port: 7000 } };
}

/** The service leaves out the order `lost`, and stores the order `twice` twice. */
async function run(old, { lost, twice, ...declared } = {}, more = {}) {
  const source = `http.createServer(async (request, response) => {
      const body = await require('stream/consumers').text(request);
      const store = () => fetch(process.env.STORE, { method: 'POST', body });
      if (body !== '${lost}') await store();
      if (body === '${twice}') await store();
      response.end();
    }).listen(8080)`;
  const env = { STORE: 'http://store:7000' };
  const { result } = await trial({
    name: 'old-records',
    description: 'A server has loaded a dump.',
    cluster: false,
    complete: false,
    phases,
    faults: {},
    machines: {
      store: storeWith(old),
      api: { command: ['node', '-e', source], env, catchUpWithinMs: 2_000 },
    },
    load: [{ http, count: 4, perSecond: 10, request: (n) => ({ body: `o${n}` }) }],
    expect: [flow({ from: { http }, to: { read }, id: ({ value }) => value, ...declared })],
    ...more,
  });
  return result;
}

/** The service stores nothing. */
async function results(rows, declare) {
  const record = (n) => ({ key: `k${n + 1}`, value: n + 1 });
  const { result } = await trial({
    ...base,
    complete: false,
    phases,
    machines: {
      store: storeWith(rows),
      billing: { program: billing((_, { commit }) => commit().then(() => true)) },
    },
    load: [{ topic: 'orders', count: 3, record }],
    expect: [declare({ from: 'orders', to: { read }, result: ({ value }) => JSON.parse(value) })],
  });
  return result;
}

const isOld = (id) => ({
  verdict: 'inconclusive',
  reason: expect.stringContaining(`It had ${id} in a control run without that input`),
  violations: [],
});

describe.runIf(hasSupervisor())('a record that a server has loaded from the project', () => {
  it.each(['o0', 'o3'])('hides no loss of %s', async (lost) => {
    expect(await run([lost], { lost })).toMatchObject(isOld(lost));
  });

  it('is not blamed on the service as a duplicate, or as an output without input', async () => {
    const repeated = await run(['o2'], { delivery: 'exactly-once' });
    expect(repeated).toMatchObject(isOld('o2'));
    expect(repeated.warnings.at(-1).message).toContain('flow-at-most-once does not count');
    expect(await run(['o9'])).toMatchObject(isOld('o9'));
  });

  it('is not blamed on the service as a wrong order', async () => {
    expect(await run(['o3'], { order: 'per-partition' })).toMatchObject(isOld('o3'));
  });

  it('changes no verdict if the flow shares its output, and no input has its id', async () => {
    const shared = { sharedOutput: true, delivery: 'exactly-once' };
    expect((await run(['o9'], shared)).verdict).toBe('pass');
    const { violations } = await run(['o9'], { ...shared, twice: 'o0' });
    expect(violations).toMatchObject([{ property: 'flow-at-most-once', about: { id: 'o0' } }]);
  });

  it('counts once the scenario has the line that the message prints', async () => {
    expect((await run(['o2'])).reason).toContain("acceptGaps: ['old-records:read()']");
    expect((await run(['o2'], {}, { acceptGaps: ['old-records:read()'] })).verdict).toBe('pass');
  });

  it('is no result of latest()', async () => {
    const rows = [1, 2, 3].map((n) => ({ key: `k${n}`, value: n }));
    expect(await results(rows, latest)).toMatchObject(isOld('k2'));
  });
});

describe.runIf(hasSupervisor())('a read end without old records', () => {
  it('passes if the first two inputs have the same id', async () => {
    const load = [{ http, count: 4, perSecond: 10, request: (n) => ({ body: `o${n >> 1}` }) }];
    expect((await run([], {}, { load })).verdict).toBe('pass');
  });

  it('passes a service that waits for all records of a preload', async () => {
    let stored = [];
    const service = program(async (api) => {
      let users = 0;
      stored = [];
      await api.consume({ topic: 'users', groupId: 'users' }, () => ++users === 3 && 'stop');
      await api.consume({}, ({ value }, commit) => stored.push(value) && commit());
    });
    const { result } = await trial({
      ...base,
      complete: false,
      phases,
      topics: topics('orders', 'users'),
      machines: { store: storeWith([]), billing: { program: service, catchUpWithinMs: 5_000 } },
      load: [{ topic: 'users', preload: true, count: 3, record: order }, ...base.load],
      expect: [flow({ from: 'orders', to: { read: ({ store }) => store.port && stored }, id })],
    });
    expect(result.verdict, result.reason).toBe('pass');
  });

  it('fails a service whose counters stay at their initial value', async () => {
    const zeros = [1, 2, 3].map((n) => ({ key: `k${n}`, value: 0 }));
    const { violations } = await results(zeros, (ends) => aggregate({ ...ends, compute: 'count' }));
    expect(violations).toMatchObject([{ property: 'aggregate-result' }]);
  });

  it('fails a service that invents an output for each input', async () => {
    const invents = async (machines) => (await read(machines)).flatMap((one) => [one, 'invented']);
    const { violations } = await run([], { to: { read: invents } });
    expect(violations).toMatchObject([{ property: 'flow-output-has-input' }]);
  });

  it('is inconclusive if it fails in each control', async () => {
    const needsAll = async (machines) => {
      const rows = await read(machines);
      if (rows.length < 4) throw new Error('too few rows');
      return rows;
    };
    expect((await run([], { to: { read: needsAll } })).reason).toMatch(
      /too few rows. Let it return \[\] while nothing is stored/,
    );
  });
});
