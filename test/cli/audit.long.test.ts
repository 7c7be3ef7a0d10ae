import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runAudit } from '../../src/audit/audit.ts';
import { auditedFaults } from '../../src/audit/faults.ts';
import { parseSets } from '../../src/audit/files/read.ts';
import type { AuditResult, Breach } from '../../src/audit/report/result.ts';
import { Runner } from '../../src/audit/runner.ts';
import { exitCodeOf, selectionOf, unmetRequirements } from '../../src/audit/selection.ts';
import type { Situation } from '../../src/audit/situations.ts';
import { captured } from './captured.ts';
import { inThisProcess } from './in-this-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-audit-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The safe configuration, with timeouts that keep trials short. */
const safe = [
  ...['replication.factor=3', 'min.insync.replicas=2', 'replica.lag.time.max.ms=2000'],
  ...['broker.session.timeout.ms=2000', 'broker.heartbeat.interval.ms=500'],
  ...['producer.request.timeout.ms=2000', 'group.initial.rebalance.delay.ms=0'],
  ...['session.timeout.ms=6000', 'auto.commit.interval.ms=1000'],
];

describe('an audit', () => {
  const runner = new Runner(inThisProcess());

  const situationOf = (fault: string, pattern: RegExp): Situation =>
    auditedFaults
      .find(({ id }) => id === fault)!
      .situations.find((one) => pattern.test(one.description))!;

  async function noLoss(situation: Situation, ...settings: string[]) {
    const { cells } = await runAudit(runner, {
      ...selectionOf({ guarantees: ['no-loss'] }),
      faults: [{ id: 'fault', title: 'fault', situations: [situation] }],
      inputs: [parseSets([...safe, ...settings])],
      ...{ topic: undefined, rounds: 1, shrinks: false, outputDirectory: folder },
    });
    return cells[0];
  }

  it.each([
    ['acks=1', 'isolated-leader', /stays away/, 'acks=all'],
    ['min.insync.replicas=1', 'lost-disk', /left the ISR/, 'min.insync.replicas=2'],
    [
      'unclean.leader.election.enable=true',
      'broker-crash',
      /is behind/,
      'unclean.leader.election.enable=false',
    ],
  ])(
    'shows the loss for %s under %s, and none without it',
    async (setting, fault, pattern, remedy) => {
      const situation = situationOf(fault, pattern);
      expect(await noLoss(situation, setting)).toMatchObject({
        status: 'breaks',
        remedy: { settings: [remedy], heldIn: 1 },
      });
      expect(await noLoss(situation)).toMatchObject({ status: 'held', trials: 1 });
    },
  );

  it('does not say "held" if the fault had no effect or nothing was acknowledged', async () => {
    const situation = situationOf('broker-crash', /returns at once/);
    const idle: Situation = {
      ...situation,
      script: () => [
        { kind: 'crash', target: 'b1', atMs: 500, durationMs: 100 },
        { kind: 'crash', target: 'b1', atMs: 0, durationMs: 1_000 },
      ],
    };
    expect(await noLoss(idle)).toMatchObject({
      status: 'untested',
      reason: 'the fault had no effect in any trial',
    });
    expect(await noLoss(situation, 'acks=0')).toMatchObject({ status: 'untested' });
  });
});

describe('ordeal audit', () => {
  const out = join(folder, 'out');
  const audit = (...words: string[]) =>
    captured(
      'audit',
      ...safe.flatMap((one) => ['--set', one]),
      ...words,
      '--rounds',
      '1',
      '-j',
      '1',
      '--output-dir',
      out,
    );

  it('finds the loss in a power loss of all, with a replay that repeats it and no secret', async () => {
    const file = join(folder, '<img src=x>server.properties');
    writeFileSync(
      file,
      readFileSync(join(import.meta.dirname, '../fixtures/audit/server.properties')),
    );
    const cell = ['--guarantees', 'no-loss', '--faults', 'power-loss-all'];
    const { code, stdout, stderr } = await audit(file, ...cell, '--require', 'no-loss');
    expect(code).toBe(1);
    expect(stdout).toMatch(/power-loss-all +BREAKS/);
    expect(stdout).toMatch(
      /^power-loss-all: 3 trials; broken: no-loss\nno-loss:power-loss-all: prevented by /,
    );
    expect(stdout).toContain('prevented by log.flush.interval.messages=1');
    expect(stdout).toContain('ssl.keystore.password (');

    const stored = readdirSync(out, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'));
    expect(stored).toHaveLength(4);
    expect([stdout, stderr, ...stored].join()).not.toContain('example-secret');
    const page = readFileSync(join(out, 'audit/audit.html'), 'utf8');
    expect(page).toContain('&lt;img src=x&gt;');
    expect(page).not.toContain('<img');

    const result: AuditResult = JSON.parse(readFileSync(join(out, 'audit/audit.json'), 'utf8'));
    const { replay, digest, message } = result.cells[0] as Breach;
    expect(stdout).toContain(replay);
    const replayed = await captured(...replay.slice(replay.indexOf('replay ')).split(' '));
    expect(replayed.stdout).toContain(message);
    expect(replayed.stdout).toContain(`digest ${digest}`);
  });

  it('finds the loss of records that the group had already read', async () => {
    const fixtures = ['server', 'producer', 'consumer'].map((name) =>
      join(import.meta.dirname, `../fixtures/audit/${name}.properties`),
    );
    const { code, stdout } = await audit(
      ...fixtures,
      ...['--set', 'replication.factor=1', '--set', 'min.insync.replicas=1'],
      ...['--guarantees', 'no-loss', '--faults', 'power-loss-broker'],
    );
    expect(stdout).toMatch(/power-loss-broker +BREAKS/);
    expect(code).toBe(1);
  });

  it('does not require availability while every machine is off', async () => {
    const { code, stderr } = await audit('--require', 'available:power-loss-all');
    expect(code).toBe(64);
    expect(stderr).toContain('that fault cannot affect that guarantee');
  });

  it('exits with 2 if a required cell is untested, and otherwise with 0', () => {
    const cells = [
      { guarantee: 'order', fault: 'lost-disk', status: 'untested', reason: '' } as const,
    ];
    const codeWith = (required: string[]): number =>
      exitCodeOf({ cells, required: { unmet: unmetRequirements(required, cells) } });
    expect(codeWith(['order:lost-disk'])).toBe(2);
    expect(codeWith(['no-loss:lost-disk'])).toBe(0);
  });
});
