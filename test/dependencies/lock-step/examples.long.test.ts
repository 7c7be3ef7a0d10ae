/** The examples pass, and fail at their planted bugs. A failure replays without its server. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { payments } from '../../../examples/databases/payments.ts';
import { statementsOf } from '../../../src/dependencies/mysql/script.ts';
import { trial } from '../../../src/index.ts';
import { readResponses, responsesText } from '../../../src/sweep/results/responses-file.ts';
import { hasSupervisor } from '../../processes/kit.ts';
import { lacks } from './kit.ts';

const root = join(import.meta.dirname, '../../..');
function scratch() {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-lock-step-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describe.each([
  ['mongodb', '1', 'ORDEAL_MONGOD'],
  ['mysql', '2', 'ORDEAL_MYSQLD'],
])('%s', (store, seed, variable) => {
  const correct = payments(store, false);

  it.skipIf(lacks(correct.machines.db))('finds the bug, and replays it', async () => {
    const name = `${store}-bug`;
    expect((await trial({ ...correct, name }, { seed, complete: true })).result.verdict).toBe(
      'pass',
    );
    const [reports, temporary] = [scratch(), scratch()];
    const ordeal = (words, env = {}) =>
      spawnSync(
        process.execPath,
        [
          'bin/ordeal.js',
          ...words,
          `examples/databases/${name}.ts`,
          '--seed',
          seed,
          '--output-dir',
          reports,
        ],
        { cwd: root, encoding: 'utf8', env: { ...process.env, TMPDIR: temporary, ...env } },
      );
    const found = ordeal(['run', '--no-shrink', '-j', '1']);
    expect(found).toMatchObject({
      status: 1,
      stdout: expect.stringContaining(`${store}-store.mjs:`),
    });
    await expect
      .poll(() => readdirSync(temporary).filter((one) => one.startsWith('ordeal-')))
      .toEqual([]);
    const without = { [variable]: '/absent' };
    expect(ordeal(['run'], without)).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('/absent is not a program'),
    });
    const [digest] = /\b[\da-f]{16}\b/.exec(found.stdout);
    expect(ordeal(['replay'], without)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining(digest),
    });
  });
});

it.skipIf(lacks(payments('mongodb', false).machines.db)).each(['SIGINT', 'SIGKILL'])(
  'leaves no server behind after %s',
  async (signal) => {
    const [reports, TMPDIR] = [scratch(), scratch()];
    const words = [
      'run',
      'examples/databases/mongodb-payments.ts',
      '-j',
      '1',
      '--output-dir',
      reports,
    ];
    const options = { cwd: root, env: { ...process.env, TMPDIR }, stdio: 'ignore', detached: true };
    const child = spawn(process.execPath, ['bin/ordeal.js', ...words], options);
    const exited = once(child, 'exit');
    const servers = () =>
      spawnSync('ps', ['-eo', 'args'], { encoding: 'utf8' })
        .stdout.split('\n')
        .filter((line) => line.includes(`--dbpath=${TMPDIR}`));
    await expect.poll(servers).toHaveLength(1);
    // The group includes the worker.
    process.kill(-child.pid, signal);
    // After SIGINT, the command still writes its results.
    await exited;
    await expect.poll(servers).toEqual([]);
    await expect
      .poll(() => readdirSync(TMPDIR).filter((one) => one.startsWith('ordeal-')))
      .toEqual([]);
  },
);

it.skipIf(lacks(payments('mysql', false).machines.db) || !hasSupervisor())(
  'names a full disk',
  () => {
    const script = 'mount -t tmpfs -o size=20m none "$TMPDIR" && exec "$@"';
    const run = ['bin/ordeal.js', 'run', 'examples/databases/mysql-payments.ts', '--seed', '1'];
    const words = [
      '-rm',
      'sh',
      '-c',
      script,
      'sh',
      process.execPath,
      ...run,
      '--output-dir',
      scratch(),
    ];
    const env = { ...process.env, TMPDIR: scratch() };
    expect(spawnSync('unshare', words, { cwd: root, env, encoding: 'utf8' })).toMatchObject({
      status: 2,
      stdout: expect.stringMatching(/The disk of \S+ is full/),
    });
  },
);

it('reads a versioned comment of an init script as a statement', () => {
  const script = '/*!80000 SET GLOBAL max_connections = 1 */; /*!40101 SET NAMES utf8 */;';
  expect(statementsOf(script, 'a').map(({ command }) => command)).toEqual([
    '/*!40101 SET NAMES utf8 */',
  ]);
  expect(() => statementsOf('/*!80000 SHUTDOWN */;', 'a')).toThrow('is not supported');
});

it('saves no responses with a credential, and rejects a newer file', () => {
  const responses = { db: [[1, '"a secret"']] };
  expect(responsesText(responses, () => '[redacted]')).toBeUndefined();
  const [folder, text] = [scratch(), responsesText(responses, (value) => value)];
  const read = (content) => {
    writeFileSync(join(folder, 'plan.responses.json'), content);
    return readResponses([join(folder, 'plan.json')]);
  };
  expect(read(text)).toEqual(responses);
  expect(() => read(text.replace('"version":1', '"version":2'))).toThrow('format version 2');
});
