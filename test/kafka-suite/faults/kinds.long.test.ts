import { describe, expect, it } from 'vitest';
import { faultEffectInWords } from '../../../src/report/text/words.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import {
  type FaultInput,
  type FaultKindName,
  faultKindNames,
} from '../../../src/trial/faults/registry.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

/** One fault on a busy cluster, and the words in which its report says that it hit. */
const cases: Record<string, { fault: FaultInput; effect: RegExp }> = {
  crash: { fault: inject('crash'), effect: /killed the process, reset [1-9]\d* connections/ },
  'power-loss': {
    fault: inject('power-loss'),
    effect: /silenced [1-9]\d* connections, lost [1-9]\d* writes/,
  },
  pause: { fault: inject('pause'), effect: /froze the process for 6000 ms/ },
  restart: { fault: inject('restart'), effect: /shut down and started again/ },
  wipe: { fault: inject('wipe', { target: 'b4' }), effect: /cut the power, silenced [1-9]/ },
  isolate: { fault: inject('isolate'), effect: /held [1-9]\d* segments/ },
  'link-partition': {
    fault: inject('link-partition', { to: 'p1' }),
    effect: /held [1-9]\d* segments/,
  },
  'one-way-partition': { fault: inject('one-way-partition'), effect: /held [1-9]\d* segments/ },
  split: { fault: inject('split'), effect: /held [1-9]\d* segments/ },
  bridge: { fault: inject('bridge'), effect: /held [1-9]\d* segments/ },
  'majority-ring': { fault: inject('majority-ring'), effect: /held [1-9]\d* segments/ },
  clog: { fault: inject('clog'), effect: /held [1-9]\d* segments/ },
  swizzle: { fault: inject('swizzle'), effect: /held [1-9]\d* segments/ },
  'slow-network': {
    fault: inject('slow-network', { factor: 50 }),
    effect: /slowed [1-9]\d* segments/,
  },
  'full-disk': { fault: inject('full-disk'), effect: /rejected [1-9]\d* writes/ },
  'slow-disk': {
    fault: inject('slow-disk', { factor: 50 }),
    effect: /delayed [1-9]\d* disk operations/,
  },
  'stalled-disk': { fault: inject('stalled-disk'), effect: /delayed [1-9]\d* disk operations/ },
  'failed-sync': { fault: inject('failed-sync'), effect: /failed 1 syncs/ },
  'read-error': { fault: inject('read-error'), effect: /failed 1 reads/ },
  'clock-jump': {
    fault: inject('clock-jump', { offsetMs: -5_000 }),
    effect: /moved the wall clock by -5000 ms/,
  },
  'clock-drift': { fault: inject('clock-drift'), effect: /drift by 50000 parts per million/ },
  'lost-response': { fault: inject('lost-response', { responses: 5 }), effect: /lost 5 responses/ },
  'late-request': {
    fault: inject('late-request', { requests: 2 }),
    effect: /held 2 Produce requests/,
  },
  stragglers: { fault: inject('stragglers'), effect: /delayed [1-9]\d* Produce requests/ },
  'slow-connection': {
    fault: inject('slow-connection', { nth: 3, lagMs: 200 }),
    effect: /slowed [1-9]\d* segments of one connection/,
  },
  'flapping-link': { fault: inject('flapping-link'), effect: /held [1-9]\d* segments/ },
  'rolling-restart': {
    fault: inject('rolling-restart', { target: 'all brokers' }),
    effect: /b1: shut down and started again; b2: shut .* b3: shut .* b4: shut down/,
  },
  reconfigure: {
    fault: inject('reconfigure', { settings: { replicaFetchMaxBytes: 1 } }),
    effect: /shut down and started again/,
  },
  'replaced-disk': {
    fault: inject('replaced-disk', { target: 'k2', needs: 'healthy' }),
    effect: /cut the power, silenced [1-9]/,
  },
  'slow-start': {
    fault: inject('slow-start'),
    effect: /killed the process, slowed [1-9]\d* syncs, delayed [1-9]\d* disk operations/,
  },
  // What nobody reads any more is borne: the records of a replica that never leads.
  'bit-rot': { fault: damage('bit-rot', { bytes: 3 }), effect: /flipped a bit in 3 bytes/ },
  'misdirected-write': {
    fault: damage('misdirected-write', { writes: 2 }),
    effect: /misdirected 2 writes/,
  },
  'unreadable-sector': {
    fault: damage('unreadable-sector'),
    effect: /made 1 sectors unreadable/,
  },
  'ignored-sync': { fault: inject('ignored-sync'), effect: /ignored [1-9]\d* syncs/ },
  'partition-error': {
    fault: inject('partition-error', { requests: 2 }),
    effect: /failed one partition in 2 Produce requests/,
  },
  throttle: { fault: inject('throttle'), effect: /throttled [1-9]\d* responses/ },
  'failed-directory': { fault: inject('failed-directory'), effect: /rejected [1-9]\d* calls/ },
};

function inject(kind: FaultKindName, parameters: object = {}): FaultInput {
  const when = { atMs: 1_000, target: 'leader of orders-0', durationMs: 6_000 };
  return { kind, ...when, ...parameters } as FaultInput;
}

function damage(kind: FaultKindName, parameters: object = {}): FaultInput {
  return inject(kind, { target: 'a follower of orders-0', ...parameters });
}

describe('faults', () => {
  it('all kinds are covered here', () => {
    // These need a service that authenticates: see test/kafka-services/security.long.test.ts.
    const onCredentials = ['expired-sessions', 'revoked-credentials'];
    expect([...Object.keys(cases), ...onCredentials].sort()).toEqual([...faultKindNames].sort());
  });

  for (const [kind, { fault, effect }] of Object.entries(cases)) {
    it(`${kind} bites, and the cluster bears it`, async () => {
      const { result } = await runTrial(oneFault(fault), '1');
      expect(result.faults).toHaveLength(1);
      expect(result.faults[0]).toMatchObject({ kind, tookEffect: true });
      expect(faultEffectInWords(result.faults[0]!)).toMatch(effect);
      expect(result.violations).toEqual([]);
      expect(result.verdict).toBe('pass');
    });
  }

  it('a fault that touches nothing says so', async () => {
    const second: FaultInput = { kind: 'crash', atMs: 2_000, target: 'b2', durationMs: 1_000 };
    const first: FaultInput = { kind: 'crash', atMs: 1_000, target: 'b2', durationMs: 5_000 };
    const { result } = await runTrial(oneFault(first, second), '1');
    expect(result.faults.map((fault) => fault.tookEffect)).toEqual([true, false]);
    expect(faultEffectInWords(result.faults[1]!)).toBe('no effect: nothing was affected');
  });

  it('a fault that needs a whole cluster is skipped while it is not', async () => {
    const first: FaultInput = { kind: 'crash', atMs: 1_000, target: 'b2', durationMs: 5_000 };
    const second: FaultInput = {
      kind: 'power-loss',
      atMs: 2_000,
      target: 'b3',
      durationMs: 1_000,
      needs: 'healthy',
    };
    const { result } = await runTrial(oneFault(first, second), '1');
    expect(faultEffectInWords(result.faults[1]!)).toBe(
      'no effect: it would exceed the fault budget: crash is active',
    );
  });

  it('a fault with `needs: copy` is injected only if another safe replica remains', async () => {
    const crash = (target: string): FaultInput => {
      return { kind: 'crash', atMs: 1_000, target, durationMs: 25_000 };
    };
    const cut: FaultInput = {
      kind: 'power-loss',
      atMs: 14_000,
      target: 'b3',
      durationMs: 1_000,
      needs: 'copy',
    };
    const one = (await runTrial(oneFault(crash('b2'), cut), '1')).result;
    expect(one.faults[1]!.skipped).toBeNull();
    expect(one.violations).toEqual([]);
    const others = [crash('b1'), crash('b2'), crash('b4')];
    const alone = (await runTrial(oneFault(...others, cut), '1')).result;
    expect(alone.faults.at(-1)!.skipped).toMatch(/fault budget: orders-\d+ has no other safe/);
  });

  it('a broker that is still shutting down is no copy, though its fault is over', async () => {
    const stop: FaultInput = { kind: 'restart', atMs: 1_000, target: 'b2', durationMs: 0 };
    const cut: FaultInput = { ...stop, kind: 'wipe', atMs: 1_001, target: 'b3', needs: 'healthy' };
    const { result } = await runTrial(oneFault(stop, cut), '1');
    expect(result.faults[1]!.skipped).toBe('it would exceed the fault budget: b2 shuts down');
  });

  it('until a loss is known to the cluster, nobody is hit who may have to make up for it', async () => {
    const cut: FaultInput = {
      kind: 'wipe',
      atMs: 1_000,
      target: 'b3',
      durationMs: 500,
      needs: 'copy',
    };
    const next: FaultInput = { ...cut, atMs: 1_100, target: 'b2' };
    const crash: FaultInput = { ...next, kind: 'crash', needs: 'recovered' };
    const { result } = await runTrial(
      oneFault(cut, next, { ...crash, atMs: 1_200 }, { ...crash, atMs: 1_300, target: 'k1' }),
      '1',
    );
    const tooSoon = expect.stringMatching(/fault budget: orders-\d+ has no other safe/);
    const skipped = result.faults.map((fault) => fault.skipped);
    expect(skipped).toEqual([null, tooSoon, tooSoon, null]);
    expect(result.violations).toEqual([]);
  });
});

describe('what several machines lose at once', () => {
  it('everybody loses the power where every append is flushed', async () => {
    const fault = inject('power-loss', { target: 'all nodes', durationMs: 1_000 });
    const { result } = await runTrial(oneFault(fault), '1');
    const [all] = result.faults;
    expect(all!.affected.map(({ machine }) => machine)).toHaveLength(7);
    for (const { effect } of all!.affected) expect(effect).toMatchObject({ powerCut: 1 });
    expect(result.violations).toEqual([]);
  });

  it('a rack is lost', async () => {
    for (const kind of ['power-loss', 'isolate'] as const) {
      const { result } = await runTrial(oneFault(inject(kind, { target: 'rack east' })), '1');
      expect(result.faults[0]!.affected.map(({ machine }) => machine)).toEqual(['b1', 'b3']);
      expect(result.faults[0]!.tookEffect).toBe(true);
    }
  });

  it("a second voter's disk is not replaced where only a majority is left", async () => {
    const first = inject('replaced-disk', { target: 'k1', durationMs: 500, needs: 'healthy' });
    const second = { ...first, target: 'k2', atMs: 7_000 };
    const again = { ...first, atMs: 7_500 };
    const { result } = await runTrial(oneFault(first, second, again), '1');
    expect(result.faults.map(({ skipped }) => skipped)).toEqual([
      null,
      'it would exceed the fault budget: too many voters have replaced disks',
      null,
    ]);
    expect(result.violations).toEqual([]);
  });
});

/**
 * Each append is flushed where syncs are to fail, elsewhere they are too rare to be met, and where
 * stored bytes are damaged or all machines lose what was not.
 */
function oneFault(...script: FaultInput[]) {
  const flushed: FaultKindName[] = ['failed-sync', 'bit-rot', 'unreadable-sector'];
  const flushes = script.some(
    ({ kind, target }) => flushed.includes(kind) || target === 'all nodes',
  );
  return scenario({
    name: 'one-fault',
    description: 'One fault on a busy cluster of four brokers and three controllers.',
    cluster: {
      brokers: 4,
      controllers: 3,
      racks: ['east', 'west'],
      logDirectories: 2,
      settings: { logScrubIntervalMs: 500 },
    },
    topics: [
      {
        name: 'orders',
        configs: { 'min.insync.replicas': '2', ...(flushes ? { 'flush.messages': '1' } : {}) },
      },
    ],
    phases: { warmUpMs: 4_000, chaosMs: 8_000, calmMs: 1_000 },
    faults: { script },
  });
}
