/** Every kind of fault against every kind of machine: it affects that machine, or is rejected. */
import { describe, expect, it } from 'vitest';
import { connect } from '../../../src/client.ts';
import type { Hand } from '../../../src/harness/run/options.ts';
import { runPhases } from '../../../src/harness/run/phases.ts';
import { EndedEarly, Trial } from '../../../src/harness/run/trial.ts';
import { type OwnProgram, type ScenarioInput, scenario, trial } from '../../../src/index.ts';
import type { DiskEffects } from '../../../src/sim/disk-faults.ts';
import { checkTrial } from '../../../src/sweep/systems.ts';
import { type FaultInput, faultKinds, faultSchema } from '../../../src/trial/faults/registry.ts';
import type { KafkaRunning } from '../../../src/trial/phases/running.ts';
import type { FaultReport } from '../../../src/trial/run/result.ts';
import { kafka } from '../../../src/trial/system.ts';

const bytes = new Uint8Array(600).fill(7);
const ignore = (): void => {};

/** Ten times a second: writes, syncs and reads a file, produces a record and pings its peers. */
const kv: OwnProgram = (host, { brokers, finished }) => {
  const producer = connect({ brokers, host }).producer();
  host.network.listen(7000, () => ({ onData: ignore, onClose: ignore }), ignore);
  const peers = ['kv1', 'kv2', 'kv3']
    .filter((name) => name !== host.machine)
    .map((name) =>
      host.network.connect({ host: name, port: 7000 }, { onData: ignore, onClose: ignore }),
    );
  const store = async (): Promise<void> => {
    const file = host.disk.open('data', true);
    file.write(file.size(), bytes);
    file.read(0, 1);
    await file.sync();
  };
  const tick = (): void => {
    if (finished()) return;
    store().catch(ignore);
    producer.send({ topic: 'events', value: bytes }, ignore);
    for (const peer of peers) peer.write(bytes);
    host.timers.after(100_000, tick);
  };
  tick();
  return { stop: () => host.exit(0, 'SIGTERM') };
};

const base = {
  name: 'machines',
  description: 'Brokers, dedicated controllers, a built-in client and a replicated service.',
  cluster: { brokers: 2, controllers: 3, logDirectories: 2 },
  topics: [
    { name: 'orders', partitions: 2, replicationFactor: 2, configs: { 'flush.messages': '1' } },
    { name: 'events', partitions: 1, replicationFactor: 2 },
  ],
  workload: { producers: 1, consumers: 0, recordsPerSecond: 20 },
  machines: { kv: { program: kv, count: 3 } },
  // Makes the controllers write.
  activities: {
    script: [
      {
        kind: 'create-topic',
        by: 'a1',
        atMs: 450,
        topic: 'later',
        partitions: 4,
        replicationFactor: 2,
      },
    ],
  },
  phases: { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 },
} satisfies ScenarioInput;

const beginMs = 200;
const durationMs = 600;

/** What the world itself shows of a machine, regardless of what the fault reports. */
interface Probe {
  readonly states: Set<string>;
  readonly disk: Partial<DiskEffects>;
  readonly clockMoved: boolean;
  readonly isInstance: boolean;
  readonly lagged: boolean;
  /** Peers to or from which a link was blocked, clogged or slowed. */
  readonly cutFrom: Set<string>;
  /** Requests from or to the machine that failed with a closed connection. */
  readonly disconnects: number;
  /** Produce responses with NOT_LEADER_OR_FOLLOWER that it sent or received. */
  readonly rejections: number;
  /** It sent or received a Produce response with a throttle time. */
  readonly throttled: boolean;
}

class Done extends Error {}

/** Injects faults from a script, samples the world while they are active, and stops there. */
async function run(...script: object[]) {
  const given = { ...base, faults: { script: script.map(faultOf) } };
  const failures: { machine: string; peer: string }[] = [];
  const sampled = new Map<string, Pick<Probe, 'states' | 'cutFrom'> & Record<string, unknown>>();
  let nowMs = 0;
  const hand: Hand = {
    async next() {
      for (const name of names) sample(name);
      nowMs += 50;
      if (nowMs > beginMs + durationMs + 100) throw new Done();
      return { atMs: nowMs, inject: null };
    },
  };
  const experiment = new Trial(kafka, scenario(given), '1', { hand });
  const { world, cluster, tap } = (experiment.running as KafkaRunning).experiment;
  const names = [...cluster.topology.nodes, ...cluster.topology.clients];
  const sample = (name: string): void => {
    const { state, isStopping, clock } = world.machine(name);
    const skewMs = clock.wallAt(world.now) - world.now / 1000;
    const seen = sampled.get(name) ?? { states: new Set(), cutFrom: new Set(), skewMs };
    sampled.set(name, seen);
    seen.states.add(isStopping ? 'stopping' : state);
    seen.clockMoved ||= Math.abs(skewMs - (seen.skewMs as number)) > 10;
    seen.lagged ||= [...world.network.node(name)!.ends].some(({ lagUs }) => lagUs > 0);
    for (const peer of names.filter((other) => other !== name)) {
      const links = [world.network.link(name, peer), world.network.link(peer, name)];
      if (links.some((link) => link.blocked || link.clogged || link.latency.baseUs > 300))
        seen.cutFrom.add(peer);
    }
  };
  experiment.running.listen!();
  const rejected: string[] = [];
  tap.listeners.add(({ failure, machine, peer, api, errors }) => {
    if (api === 'Produce' && errors.includes('NOT_LEADER_OR_FOLLOWER') && nowMs >= beginMs)
      rejected.push(machine);
    if (failure === 'disconnected' && nowMs >= beginMs)
      failures.push({ machine, peer: peer.split(':')[0]! });
  });
  const throttled = new Set<string>();
  const reader = tap.answered.get('Produce');
  tap.answered.set('Produce', (said) => {
    reader?.(said);
    if ((said.answer as { throttleTimeMs?: number }).throttleTimeMs)
      throttled.add(said.machine).add(said.peer.split(':')[0]!);
  });
  const ended = await runPhases(experiment).catch((error: unknown) => error);
  // A controller throws when it reads its corrupted log, which ends the trial early.
  if (!(ended instanceof Done || ended instanceof EndedEarly)) throw ended;
  const probe = (name: string): Probe =>
    ({
      ...sampled.get(name),
      isInstance: name.startsWith('kv'),
      disk: world.machine(name).disk.effects,
      disconnects: failures.filter(({ machine, peer }) => machine === name || peer === name).length,
      throttled: throttled.has(name),
      rejections: rejected.filter((machine) => machine === name).length,
    }) as Probe;
  return { reports: experiment.faults.reports(), probe };
}

const faultOf = (fields: object): FaultInput =>
  ({ atMs: beginMs, durationMs, ...fields }) as FaultInput;

const affected = ({ affected }: FaultReport): string[] => affected.map(({ machine }) => machine);

type Shows = (probe: Probe) => boolean;
const state =
  (name: string): Shows =>
  ({ states }) =>
    states.has(name);
const stops: Shows = ({ states }) => states.has('dead') || states.has('stopping');
const disk =
  (name: keyof DiskEffects): Shows =>
  (probe) =>
    probe.disk[name]! > 0;
const cut: Shows = ({ cutFrom }) => cutFrom.size > 0;
const clock: Shows = ({ clockMoved }) => clockMoved;
const disconnected: Shows = ({ disconnects }) => disconnects > 0;

const machines = { broker: 'b1', controller: 'k1', client: 'p1', service: 'kv1' } as const;
type Role = keyof typeof machines;

interface Row {
  readonly shows: Shows;
  readonly fields?: object;
  /** Other fields for a role, or the reason why the kind is rejected there. */
  readonly on?: Partial<Record<Role, object | RegExp>>;
}

const noDisk = { client: /p1 is a built-in client and stores nothing on disk: target/ };
const damage = { ...noDisk, controller: { of: 'metadata' } };
const onlyBrokers = /only brokers have several log directories/;
const noPeers = { client: /talks only to brokers: use isolate/ };
const quorumFetch = { controller: { api: 'Fetch', target: 'controller' } };

const table: Record<string, Row> = {
  crash: { shows: stops },
  'power-loss': { shows: state('off') },
  pause: { shows: state('paused') },
  restart: { shows: stops },
  wipe: { shows: disk('replacements') },
  isolate: { shows: cut },
  'link-partition': {
    shows: cut,
    fields: { to: 'b1' },
    on: { broker: { to: 'b2' }, service: { to: 'kv2' } },
  },
  'one-way-partition': { shows: cut },
  split: { shows: cut },
  // The others are partitioned, which the fault's effect shows.
  bridge: { shows: ({ cutFrom }) => cutFrom.size === 0, on: noPeers },
  // In a ring of three the target reaches both others, and they do not reach each other.
  'majority-ring': { shows: (probe) => cut(probe) !== probe.isInstance, on: noPeers },
  clog: { shows: cut },
  swizzle: { shows: cut },
  'slow-network': { shows: cut },
  'full-disk': { shows: disk('writesRefused'), on: noDisk },
  'slow-disk': { shows: disk('syncsSlowed'), on: noDisk },
  'stalled-disk': { shows: disk('callsBlocked'), on: noDisk },
  'failed-sync': { shows: disk('syncsRefused'), on: noDisk },
  'read-error': { shows: disk('readsFailed'), on: noDisk },
  'clock-jump': { shows: clock },
  'clock-drift': { shows: clock },
  'lost-response': {
    shows: disconnected,
    on: { controller: { to: 'nodes', target: 'controller' } },
  },
  'late-request': { shows: disconnected, fields: { hangsUp: true }, on: quorumFetch },
  stragglers: { shows: disconnected, on: quorumFetch },
  'slow-connection': { shows: ({ lagged }) => lagged },
  'flapping-link': { shows: cut },
  'rolling-restart': { shows: stops },
  reconfigure: {
    shows: stops,
    on: {
      client: /p1 has no broker settings: use restart/,
      service: /kv1 has no broker settings: use restart/,
    },
  },
  'replaced-disk': { shows: disk('replacements') },
  'slow-start': { shows: disk('callsBlocked'), on: noDisk },
  'bit-rot': { shows: disk('bytesFlipped'), on: damage },
  'misdirected-write': { shows: disk('writesMisdirected'), on: damage },
  'unreadable-sector': { shows: disk('sectorsBroken'), on: damage },
  'failed-directory': {
    shows: disk('callsRefused'),
    on: { controller: onlyBrokers, client: onlyBrokers, service: onlyBrokers },
  },
  'ignored-sync': { shows: disk('syncsIgnored'), on: noDisk },
  'partition-error': {
    shows: ({ rejections }) => rejections > 0,
    on: { controller: /is a dedicated controller and has no partitions/ },
  },
  throttle: {
    shows: ({ throttled }) => throttled,
    on: { controller: /is a dedicated controller and serves no clients/ },
  },
};

const check = (faults: NonNullable<ScenarioInput['faults']>) => (): void =>
  checkTrial(scenario({ ...base, phases: { chaosMs: 5_000 }, faults }), '1');

describe('a fault affects the machine that it names', () => {
  it('the table has every kind', () => {
    // These need a service that authenticates: see test/kafka-services/security.long.test.ts.
    const onCredentials = ['expired-sessions', 'revoked-credentials'];
    expect([...Object.keys(table), ...onCredentials]).toEqual(faultKinds.map(({ name }) => name));
  });

  it('without a fault no machine shows an effect', async () => {
    const { probe } = await run();
    for (const name of Object.values(machines)) {
      const shown = Object.keys(table).filter((kind) => table[kind]!.shows(probe(name)));
      expect(shown).toEqual(name === 'kv1' ? ['bridge', 'majority-ring'] : ['bridge']);
    }
  });

  for (const [kind, { shows, fields, on }] of Object.entries(table)) {
    it.each(Object.keys(machines) as Role[])(`${kind} on a %s`, async (role) => {
      const fault = { kind, target: machines[role], ...fields };
      const special = on?.[role];
      if (special instanceof RegExp) {
        expect(check({ script: [faultOf(fault)] })).toThrow(`faults.script.0: ${kind} does not`);
        expect(check({ script: [faultOf(fault)] })).toThrow(special);
        return;
      }
      // Only the active controller writes and serves all the time.
      const target = role === 'controller' ? 'controller' : fault.target;
      const { reports, probe } = await run({ ...fault, target, ...special });
      const [name] = affected(reports[0]!);
      expect(name).toMatch(role === 'controller' ? /^k\d$/ : machines[role]);
      expect(reports[0]!.tookEffect).toBe(true);
      expect(shows(probe(name!))).toBe(true);
      if (role === 'broker' || role === 'controller') return;
      const nodes = ['b1', 'b2', 'k1', 'k2', 'k3'];
      for (const { states, cutFrom } of nodes.map(probe)) {
        expect([...states]).toEqual(['running']);
        expect(nodes.filter((node) => cutFrom.has(node))).toEqual([]);
      }
    });
  }
});

describe('partitions of a service', () => {
  it.each([
    ['split', 'kv1', ['b1 b2 kv3', 'b1 b2 kv3', 'kv1 kv2']],
    ['split', 'a kv', ['b1 b2 kv2', 'kv1 kv3', 'b1 b2 kv2']],
    ['split', 'every kv', ['b1 b2', 'b1 b2', 'b1 b2']],
    ['bridge', 'kv1', ['', 'b1 b2 kv3', 'kv2']],
    ['majority-ring', 'kv1', ['', 'kv3', 'kv2']],
  ])('%s on %s', async (kind, target, expected) => {
    const { probe } = await run({ kind, target });
    const cutFrom = (name: string): string => [...probe(name).cutFrom].sort().join(' ');
    expect(['kv1', 'kv2', 'kv3'].map(cutFrom)).toEqual(expected);
  });
});

describe('requests of a service', () => {
  it.each(['lost-response', 'stragglers'])('%s spares other clients', async (kind) => {
    const { probe } = await run({ kind, target: 'kv2', api: 'Produce' });
    const hit = ['p1', 'kv1', 'kv2', 'kv3'].filter((name) => disconnected(probe(name)));
    expect(hit).toEqual(['kv2']);
  });

  it.each([
    ['kv2', /^kv2$/],
    ['kv', /^kv\d$/],
  ])('trigger a fault on the instance that sent them: of %s', async (of, name) => {
    const when = { event: 'produce-response', of };
    const { reports, probe } = await run({ kind: 'crash', target: 'trigger client', when });
    expect(affected(reports[0]!)).toEqual([expect.stringMatching(name)]);
    expect(stops(probe(affected(reports[0]!)[0]!))).toBe(true);
  });
});

describe('a fault that does not apply', () => {
  it.each([
    [{ kind: 'bit-rot', target: 'k1' }, "stores no records: set of: 'metadata'"],
    [{ kind: 'bit-rot', target: 'a kv', of: 'metadata' }, 'kv1 has no metadata log'],
    [{ kind: 'late-request', target: 'k1' }, 'receives no Produce requests'],
    [{ kind: 'lost-response', target: 'k1' }, "serves no clients: set to: 'nodes'"],
    [{ kind: 'stragglers', target: 'kv1', api: 'Vote' }, 'sends no Vote requests'],
    [{ kind: 'bridge', target: 'every kv' }, 'only one machine can be the bridge'],
    [{ kind: 'link-partition', target: 'kv1', to: 'b9' }, 'to must be another machine'],
    [{ kind: 'reconfigure', target: 'trigger client' }, 'has no broker settings'],
  ])('is rejected in a script: %j', (fault, reason) => {
    expect(check({ script: [faultOf(fault)] })).toThrow(reason);
  });

  it('is rejected in faults.random', () => {
    const random = (kinds: string[], targets: string[]) =>
      check({ random: { everyMs: 500, kinds, targets } });
    expect(random(['reconfigure'], ['b1', 'kv1'])).toThrow('faults.random.targets.1: reconfigure');
    expect(random(['crash', 'reconfigure'], ['kv1'])).toThrow('faults.random.kinds.1: reconfigure');
    expect(random(['crash', 'reconfigure'], ['b1', 'kv1'])).not.toThrow();
  });

  it('is not generated', () => {
    const random = {
      everyMs: 200,
      kinds: ['crash', 'reconfigure', 'bit-rot'],
      targets: ['b1', 'kv1'],
    };
    const given = scenario({ ...base, phases: { chaosMs: 5_000 }, faults: { random } });
    const faults = ['1', '2', '3', '4', '5', '6'].flatMap(
      (seed) => new Trial(kafka, given, seed, {}).plan.faults,
    );
    const onService = faults.filter(({ target }) => target === 'kv1').map(({ kind }) => kind);
    expect(new Set(onService)).toEqual(new Set(['crash', 'bit-rot']));
  });

  const reconfigure = faultSchema.parse(faultOf({ kind: 'reconfigure', target: 'kv1' }));

  it('is rejected in a plan', async () => {
    const plan = { scenario: 'machines', seed: '1', workload: scenario(base).workload };
    await expect(trial(base, { plan: { ...plan, faults: [reconfigure] } })).rejects.toThrow(
      'faults.0: reconfigure does not apply to "kv1"',
    );
  });

  it('is rejected when it is injected manually', async () => {
    const inject = faultSchema.parse(faultOf({ kind: 'bit-rot', target: 'k1' }));
    const hand: Hand = {
      next: async (problem) => (problem === null ? { atMs: 0, inject } : Promise.reject(problem)),
    };
    await expect(runPhases(new Trial(kafka, scenario(base), '1', { hand }))).rejects.toMatch(
      'bit-rot does not apply to "k1"',
    );
  });

  it('is skipped where the previous target resolves to it', async () => {
    const first = { kind: 'clock-jump', target: 'kv1', atMs: 0 };
    const { reports, probe } = await run(first, { kind: 'reconfigure', target: 'previous target' });
    expect(reports[1]).toMatchObject({
      affected: [],
      skipped: 'kv1 has no broker settings: use restart',
    });
    expect(stops(probe('kv1'))).toBe(false);
  });

  it('is not reported on the nodes that it cannot affect', async () => {
    const { reports } = await run(
      { kind: 'bit-rot', target: 'all nodes' },
      { kind: 'clock-jump', target: 'k1', atMs: 300 },
      { kind: 'failed-directory', target: 'previous target', atMs: 400 },
    );
    expect(reports.map(affected)).toEqual([['b1', 'b2'], ['k1'], []]);
    expect(reports[2]!.skipped).toMatch(onlyBrokers);
  });
});
