import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { hasSupervisor, phases } from './kit.ts';

const http = 'http://api:8080/';
const serve = "require('http').createServer((_, response) => response.end()).listen(8080)";
const id = ({ value }) => value;
const connecting = (path) => `require('net').connect('${path}', () => ${serve})`;

function folderIn(parent) {
  const folder = fs.mkdtempSync(`${parent}/ordeal-hidden-`);
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  return folder;
}

async function socketAt(path) {
  const server = createServer((socket) => socket.resume()).listen(path);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return path;
}

/** The paths are in the service's source, because the trial shows a path in its settings. */
async function run(source, machine = {}, more = {}) {
  const cwd = folderIn('/tmp');
  fs.writeFileSync(`${cwd}/main.cjs`, source);
  const { result } = await trial({
    name: 'hidden-paths',
    description: 'A service needs a file of the host.',
    cluster: false,
    complete: false,
    sharedFiles: false,
    machines: { api: { command: ['node', 'main.cjs'], cwd, catchUpWithinMs: 1_000, ...machine } },
    load: [{ http, count: 1, request: () => ({ body: 'order' }) }],
    faults: {},
    phases,
    ...more,
  });
  return { verdict: result.verdict, reason: result.reason };
}

const passes = { verdict: 'pass', reason: null };
const needs = (text) => ({ verdict: 'inconclusive', reason: expect.stringContaining(text) });

describe.runIf(hasSupervisor())('a process that needs a path of the host', () => {
  it.each([{}, { realTime: true }])(
    'reaches a named socket only with hostFiles: %o',
    async (mode) => {
      const path = await socketAt(`${folderIn('/var/tmp')}/socket`);
      const named = { ...mode, env: { NEEDS: path } };
      expect(await run(connecting(path), named)).toEqual(needs('set hostFiles: true'));
      expect(await run(connecting(path), { ...named, hostFiles: true })).toEqual(passes);
    },
  );

  it('is told to name a socket that hostFiles does not show', async () => {
    const path = await socketAt(`${folderIn('/tmp')}.socket`);
    expect(await run(connecting(path), { hostFiles: true })).toEqual(needs("machine's env"));
    const named = { env: { SOCKET: path } };
    expect(await run(connecting(path), named)).toEqual(needs('set hostFiles: true'));
    expect(await run(connecting(path), { ...named, hostFiles: true })).toEqual(passes);
  });

  it('is told to name a file only if the host has it and the trial fails', async () => {
    const path = `${folderIn('/tmp')}/settings`;
    fs.writeFileSync(path, '');
    const using = (call, file = path) => run(`require('fs').${call}('${file}'); ${serve}`);
    expect(await using('readFileSync')).toEqual(needs(`NEEDS: '${path}'`));
    expect(await using('readFileSync', '/tmp/ordeal-no-such-file')).toMatchObject({
      verdict: 'fail',
    });
    expect(await using('existsSync')).toEqual(passes);
  });

  it('is told to name a file of HOME, and keeps a failure that the file does not explain', async () => {
    const home = folderIn('/var/tmp');
    fs.writeFileSync(`${home}/.settings`, '');
    vi.stubEnv('HOME', home);
    onTestFinished(() => void vi.unstubAllEnvs());
    const using = (call) => `require('fs').${call}(process.env.HOME + '/.settings'); ${serve}`;
    const NEEDS = `${home}/.settings`;
    expect(await run(using('readFileSync'))).toEqual(needs(`NEEDS: '${NEEDS}'`));
    expect(await run(using('readFileSync'), { env: { NEEDS } })).toEqual(passes);
    const more = { expect: [flow({ from: { http }, to: { http: 'http://bank/' }, id })] };
    const { reason } = await run(using('existsSync'), {}, more);
    expect(reason ?? '').not.toContain('NEEDS');
  });

  it('is told to set sharedFiles for a file that another service wrote', async () => {
    const [cwd, path] = [folderIn('/tmp'), `${folderIn('/var/tmp')}/token`];
    fs.writeFileSync(`${cwd}/write.cjs`, `require('fs').writeFileSync('${path}', ''); ${serve}`);
    fs.writeFileSync(`${cwd}/read.cjs`, `require('fs').readFileSync('${path}'); ${serve}`);
    const machines = {
      vault: { command: ['node', 'write.cjs'], cwd, mayIdle: true },
      api: { command: ['node', 'read.cjs'], cwd, dependsOn: ['vault'] },
    };
    const sharing = (sharedFiles) => run('', {}, { machines, sharedFiles });
    expect(await sharing(undefined)).toEqual(
      needs('vault wrote to its own files: set sharedFiles'),
    );
    expect(await sharing(true)).toEqual(passes);
    expect(await sharing(false)).toMatchObject({ verdict: 'fail' });
  });

  it('is told to set hostPath for a file beside a script on the PATH', async () => {
    const tools = folderIn('/tmp');
    fs.mkdirSync(`${tools}/bin`);
    fs.writeFileSync(`${tools}/bin/start`, '. "$(dirname "$BASH_SOURCE")/../library"');
    fs.writeFileSync(`${tools}/library`, 'exec node main.cjs');
    vi.stubEnv('PATH', `${tools}/bin:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const machine = { command: ['bash', 'start'] };
    expect(await run(serve, machine)).toEqual(needs('set hostPath: true'));
    expect(await run(serve, machine, { hostPath: true })).toEqual(passes);
  });
});
