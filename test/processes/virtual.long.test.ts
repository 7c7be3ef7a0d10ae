import { describe, expect, it, onTestFinished } from 'vitest';
import { trial } from '../../src/index.ts';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { script } from '../kafka-services/kit.ts';
import { billing, hasSupervisor, node } from './kit.ts';

describe.runIf(hasSupervisor())('on the virtual clock', () => {
  it('a failure is verified, shrunk, replayed and explained', async () => {
    const folder = new ScenarioFolder();
    onTestFinished(() => folder.remove());
    const crash = { kind: 'at-effect', actions: ['crash-before'], operation: 'Produce payments' };
    const faults = [
      { kind: 'clock-jump', atMs: 0, durationMs: 100 },
      { ...crash, atMs: 0, durationMs: 900 },
    ];
    const given = billing(
      { env: { BUG: '1' }, catchUpWithinMs: 8_000 },
      { faults: { script: faults.map((one) => ({ ...one, target: 'billing' })) } },
    );
    const file = folder.write(
      'billing.ts',
      `import { flow } from 'ordeal';
      export default { ...${JSON.stringify(given)}, name: 'billing',
        load: [{ topic: 'orders', perSecond: 9, record: (n) => ({ value: { id: 'o' + n } }) }],
        expect: [flow({ from: 'orders', to: 'payments', id: (one) => JSON.parse(one.value).id })] };`,
    );
    const ordeal = (command, ...more) => folder.ordeal(command, file, '--seed', '1', ...more);
    const { stdout, stderr } = await ordeal('run', '--verify');
    expect(stdout, stderr).toMatch(/flow-at-least-once.*2 took effect +digest \w+\n/s);
    expect(stdout).toMatch(/ 1 fault: /);
    expect((await ordeal('replay')).stdout).toContain('This run matches');
    // The story comes first. The analysis after it would take minutes.
    const { process: child, ended } = folder.start(
      'explain',
      file,
      '--seed',
      '1',
      '--budget',
      '20m',
    );
    child.stdout.on('data', (text) => text.includes('What happened') && child.kill('SIGINT'));
    expect((await ended).stdout).toMatch(/What happened.*crashes/s);
  });

  it('a scenario that reads the real clock runs in real time, without clock faults', async () => {
    const load = [{ topic: 'orders', record: (n) => ({ value: { id: `o${n}`, at: Date.now() } }) }];
    const jump = script({ kind: 'clock-jump', target: 'billing', atMs: 0 });
    expect((await trial(billing({}, { load, ...jump }))).result).toMatchObject({
      realTime: true,
      inexact: "the scenario's own code calls Date.now",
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
