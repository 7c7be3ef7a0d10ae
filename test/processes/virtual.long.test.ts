import { describe, expect, it, onTestFinished } from 'vitest';
import { trial } from '../../src/index.ts';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { capturedIn, keepWorkersWarm } from '../cli/warm-workers.ts';
import { script } from '../kafka-services/kit.ts';
import { writeForwarder } from './forwarder.ts';
import { billing, hasSupervisor, node } from './kit.ts';

keepWorkersWarm();

describe.runIf(hasSupervisor())('on the virtual clock', () => {
  it('a failure is verified, shrunk, replayed and explained', async () => {
    const folder = new ScenarioFolder();
    onTestFinished(() => folder.remove());
    const jump = { kind: 'clock-jump', target: 'api', atMs: 0, durationMs: 100 };
    const file = writeForwarder(folder, '', [jump]);
    const ordeal = (command, ...more) => capturedIn(folder, command, file, '--seed', '1', ...more);
    const { stdout, stderr } = await ordeal('run', '--verify', '--no-shrink', '-j', '1');
    expect(stdout, stderr).toMatch(/flow-at-least-once.*2 took effect +digest \w+\n/s);
    expect((await ordeal('shrink', '--runs', '4', '-j', '1')).stdout).toContain('to 1 of 2 faults');
    expect((await ordeal('replay')).stdout).toContain('This run matches');
    // The story comes first. The analysis after it would take minutes.
    const { process: child, ended } = folder.start(
      'explain',
      file,
      '--seed',
      '1',
      '--budget',
      '20m',
      '-j',
      '1',
    );
    child.stdout.on('data', (text) => text.includes('What happened') && child.kill('SIGINT'));
    expect((await ended).stdout).toMatch(/What happened.*crashes/s);
  });

  it('a scenario that reads the real clock needs realTime, and then has no clock faults', async () => {
    const load = [{ topic: 'orders', record: (n) => ({ value: { id: `o${n}`, at: Date.now() } }) }];
    const jump = script({ kind: 'clock-jump', target: 'billing', atMs: 0 });
    await expect(trial(billing({}, { load }))).rejects.toThrow(
      /calls Date\.now at \S+virtual\.long\.test\.ts:\d+.* realTime: true/,
    );
    expect((await trial(billing({ realTime: true }, { load, ...jump }))).result).toMatchObject({
      realTime: true,
      violations: [],
      faults: [{ tookEffect: false }],
    });
  });

  it('an unsupported call is inconclusive', async () => {
    const command = [
      'sh',
      '-c',
      '"$@" & sleep 1; kill -STOP $!; wait',
      'sh',
      ...node('billing.mjs'),
    ];
    expect((await trial(billing({ command }))).result).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/billing uses SIGSTOP.*realTime: true/),
    });
  });
});
