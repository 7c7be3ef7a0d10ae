import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { hasSupervisor, phases } from './kit.ts';

const http = 'http://api:8080/';
const serve = "require('http').createServer((_, response) => response.end()).listen(8080)";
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

/** The paths are in the service's source, because a path in its settings stays the host's. */
async function run(source, machine = {}, more = {}) {
  const cwd = folderIn('/tmp');
  fs.writeFileSync(`${cwd}/main.cjs`, source);
  const { result } = await trial({
    name: 'hidden-paths',
    description: 'A service needs a file of the host.',
    cluster: false,
    sharedFiles: false,
    machines: { api: { command: ['node', 'main.cjs'], cwd, catchUpWithinMs: 1_000, ...machine } },
    load: [{ http, count: 1, request: () => ({ body: 'order' }) }],
    faults: {},
    phases,
    ...more,
  });
  const advice = result.warnings?.find(({ rule }) => rule === 'host-file-hidden')?.message;
  return { passes: result.verdict === 'pass', advice };
}

const failsWith = (text) => ({ passes: false, advice: expect.stringContaining(text) });

describe.runIf(hasSupervisor())('a process that needs a path of the host', () => {
  it.each([{}, { realTime: true }])('is told to set hostFiles for a socket: %o', async (mode) => {
    const path = await socketAt(`${folderIn('/var/tmp')}/socket`);
    expect(await run(connecting(path), mode)).toEqual(failsWith(`${path}: set hostFiles: true`));
    expect(await run(connecting(path), { ...mode, hostFiles: true })).toEqual({ passes: true });
  });

  it('is told to name a socket that hostFiles does not show', async () => {
    const path = await socketAt(`${folderIn('/tmp')}.socket`);
    expect(await run(connecting(path), { hostFiles: true })).toEqual(failsWith("machine's env"));
    expect(await run(connecting(path), { env: { SOCKET: path } })).toEqual({ passes: true });
  });

  it('is told to set hostFiles for a file only if the host has it and the trial fails', async () => {
    const path = `${folderIn('/tmp')}/settings`;
    fs.writeFileSync(path, '');
    const using = (call, file = path) => run(`require('fs').${call}('${file}'); ${serve}`);
    expect(await using('readFileSync')).toEqual(failsWith(`${path}: set hostFiles: true`));
    expect(await using('readFileSync', '/tmp/ordeal-no-such-file')).toEqual({ passes: false });
    expect(await using('existsSync')).toEqual({ passes: true });
  });

  it("is told to set hostFiles for a file that a flow's read expects on the host", async () => {
    const path = `${folderIn('/var/tmp')}/orders`;
    const source = `require('fs').writeFileSync('${path}', ''); ${serve}`;
    const read = () => (fs.existsSync(path) ? ['order'] : []);
    const more = { expect: [flow({ from: { http }, to: { read }, id: ({ value }) => value })] };
    expect(await run(source, { hostFiles: false }, more)).toEqual(failsWith(path));
    expect(await run(source, { hostFiles: true }, more)).toEqual({ passes: true });
  });

  it('is told to set sharedFiles for a file that another service wrote', async () => {
    const [cwd, path] = [folderIn('/tmp'), `${folderIn('/var/tmp')}/token`];
    fs.writeFileSync(`${cwd}/write.cjs`, `require('fs').writeFileSync('${path}', ''); ${serve}`);
    fs.writeFileSync(`${cwd}/read.cjs`, `require('fs').readFileSync('${path}'); ${serve}`);
    const machines = {
      vault: { command: ['node', 'write.cjs'], cwd, mayIdle: true },
      api: { command: ['node', 'read.cjs'], cwd },
    };
    expect(await run('', {}, { machines })).toEqual(failsWith('which vault wrote'));
  });

  it('is told to set hostPath for a file beside a script on the PATH', async () => {
    const tools = folderIn('/tmp');
    fs.mkdirSync(`${tools}/bin`);
    fs.writeFileSync(`${tools}/bin/start`, '. "$(dirname "$BASH_SOURCE")/../library"');
    fs.writeFileSync(`${tools}/library`, 'exec node main.cjs');
    vi.stubEnv('PATH', `${tools}/bin:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const machine = { command: ['bash', 'start'] };
    expect(await run(serve, machine)).toEqual(failsWith('set hostPath: true'));
    expect(await run(serve, machine, { hostPath: true })).toEqual({ passes: true });
  });
});
