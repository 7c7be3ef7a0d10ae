import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { trial } from '../../src/index.ts';
import { keptCapabilities, withoutPrivileges } from '../../src/processes/capabilities.ts';
import { cachePath } from '../../src/processes/workspace.ts';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { capturedIn } from '../cli/warm-workers.ts';
import { hasSupervisor, listen, phases, scriptThenIdle as shell } from './kit.ts';

afterEach(() => void vi.unstubAllEnvs());

function folderWith(files = {}, parent = tmpdir()) {
  const folder = fs.mkdtempSync(join(parent, 'ordeal-host-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(folder, name)), { recursive: true });
    fs.writeFileSync(join(folder, name), text, { mode: 0o755 });
  }
  return folder;
}

const idle = (machine, more = {}) => ({
  name: 'idle',
  description: 'A program prints what it sees.',
  cluster: false,
  phases,
  faults: {},
  complete: false,
  machines: { one: { mayIdle: true, ...machine } },
  ...more,
});
const resultOf = async (machine, more) =>
  (await trial(idle({ cwd: folderWith(), ...machine }, more))).result;
const outputOf = async (machine, more) => (await resultOf(machine, more)).processes[0].output;

describe.runIf(hasSupervisor())('the power of a process', () => {
  it.each([{}, { realTime: true }, { realNetwork: true }])(
    'is at most that of a container: %o',
    async (mode) => {
      const [line] = await outputOf({
        command: shell('grep CapPrm /proc/self/status', mode),
        ...mode,
      });
      expect(BigInt(`0x${line.slice(-16)}`) & ~keptCapabilities).toBe(0n);
    },
  );

  it.runIf(process.getuid() === 0).each([{}, { realTime: true }])(
    "does not reach the host's files, disks or settings under root: %o",
    async (mode) => {
      const [other, named] = [folderWith({}, '/var/tmp'), folderWith({}, '/var/tmp')];
      const cwd = folderWith({
        'write.sh': `echo a >${other}/file && echo a >$NAMED/file && cat ${other}/file`,
      });
      const look = 'find /dev -type b; find /sys/kernel -maxdepth 0 -writable 2>/dev/null';
      const settings = 'cd /proc && ! test -w sys/kernel/panic && echo read-only';
      const asNobody = 'setpriv --reuid=65534 id -u';
      const command = shell(`sh write.sh; ${look}; ${settings}; ${asNobody}`, mode);
      expect(await outputOf({ command, cwd, env: { NAMED: named }, ...mode })).toEqual([
        'a',
        'read-only',
        '65534',
      ]);
      expect([fs.readdirSync(other), fs.readdirSync(named)]).toEqual([[], []]);
    },
  );

  it.each([{}, { hostFiles: true }])('cannot write to the bytecode cache: %o', async (mode) => {
    const cwd = folderWith({ 'own.py': `print('${folderWith()}')` });
    const count = 'ls /ordeal/bytecode | wc -l';
    const command = shell(`${count}; python3 -c 'import own'; ${count}; touch /ordeal/bytecode/a`);
    const [before, , after, error] = await outputOf({ command, cwd, ...mode });
    expect(Number(after)).toBeGreaterThan(Number(before));
    expect(error).toContain('Read-only file system');
  });

  it.each([{}, { realTime: true }])(
    'leaves no file in a toolchain, beside the project or in /var/tmp: %o',
    async (mode) => {
      const [packages, parent, other] = [folderWith(), folderWith(), folderWith({}, '/var/tmp')];
      const writes = [packages, parent, other].map((one) => `echo a >${one}/a && cat ${one}/a`);
      const cwd = folderWith({ 'write.sh': writes.join('\n') }, parent);
      vi.stubEnv('PYTHONPATH', packages);
      expect(await outputOf({ command: shell('sh write.sh', mode), cwd, ...mode })).toEqual([
        'a',
        'a',
        'a',
      ]);
      expect([packages, parent, other].filter((one) => fs.existsSync(`${one}/a`))).toEqual([]);
    },
  );

  it.each([{}, { hostFiles: true }])("leaves no file in Ordeal's cache: %o", async (mode) => {
    const file = cachePath('left-by-a-trial');
    onTestFinished(() => fs.rmSync(file, { force: true }));
    const command = shell('echo a >$FILE && cat $FILE');
    expect(await outputOf({ command, env: { FILE: file }, ...mode })).toEqual(['a']);
    expect(fs.existsSync(file)).toBe(false);
  });

  it('sees what setUp wrote to a folder that only the service names', async () => {
    const parent = folderWith();
    const cwd = folderWith({ 'write.sh': `echo a >${parent}/seed` }, parent);
    const machines = {
      first: { command: ['sh', 'write.sh'], cwd, setUp: true },
      one: { command: shell(`cat ${parent}/seed`), cwd, mayIdle: true },
    };
    const { processes } = await resultOf({}, { machines });
    expect(processes.flatMap(({ output }) => output)).toEqual(['a']);
  });

  it.each([{}, { realTime: true }])("does not reach the host's processes: %o", async (mode) => {
    const look = `kill -0 ${process.pid} 2>/dev/null || test -e /proc/${process.pid} || echo hidden`;
    expect(await outputOf({ command: shell(look, mode), ...mode })).toEqual(['hidden']);
  });

  it('leaves instances in real time their variables and distinct process ids', async () => {
    const print = "console.log(process.env['a.b'], process.env.PWD, process.pid)";
    const command = ['node', '-e', `${print}; http.createServer().listen(process.env.PORT)`];
    const { processes } = await resultOf({
      command,
      env: { 'a.b': 'c' },
      count: 2,
      realTime: true,
    });
    const lines = new Set(processes.map(({ output }) => output.join()));
    expect([...lines]).toEqual(Array(2).fill(expect.stringMatching(/^c undefined \d+$/)));
  });

  it('is that of a new user namespace where setpriv fails', ({ skip }) => {
    skip(withoutPrivileges().length === 0, 'Ordeal has no capability to drop');
    const module = new URL('../../src/processes/capabilities.ts', import.meta.url);
    const print = `import('${module}').then((one) => console.log(one.withoutPrivileges().join(' ')))`;
    const PATH = `${folderWith({ setpriv: '#!/bin/sh\nexit 1' })}:${process.env.PATH}`;
    const prefix = execFileSync('node', ['--import', 'tsx', '-e', print], { env: { PATH } });
    const namespace = String(execFileSync('sh', ['-c', '$0 readlink /proc/self/ns/user', prefix]));
    expect(namespace).toMatch(/^user:/);
    expect(namespace.trim()).not.toBe(fs.readlinkSync('/proc/self/ns/user'));
  });

  it('names a refused system call in a warning', async () => {
    const { warnings } = await resultOf({ command: shell("perl -e 'syscall 400'") });
    expect(warnings).toContainEqual(
      expect.objectContaining({ rule: 'refused-call', detail: 'number 400' }),
    );
  });
});

describe.runIf(hasSupervisor())('the host of a process', () => {
  it('has one locale, time zone and PATH, unless env sets them', async () => {
    const command = shell('env | cksum; date +%Z; env -i date +%Z');
    const usual = await resultOf({ command });
    const other = { LANG: 'de_DE.UTF-8', LC_ALL: 'de_DE.UTF-8', TZ: 'JST-9', USER: 'colleague' };
    for (const [name, value] of Object.entries(other)) vi.stubEnv(name, value);
    vi.stubEnv('PATH', `${folderWith({ unused: '' })}:${process.env.PATH}`);
    const { digest, processes, toolchain } = usual;
    expect(await resultOf({ command })).toMatchObject({ digest, processes, toolchain });
    expect(processes[0].output.slice(1)).toEqual(['UTC', 'UTC']);
    expect((await outputOf({ command, env: { TZ: 'JST-9' } }))[1]).toBe('JST');
  });

  it("lets a child find what the host's PATH finds, and the files beside it", async () => {
    const tools = folderWith({
      'bin/date': '#!/bin/sh\ncat "$(dirname "$0")/../text"',
      text: 'own\n',
    });
    const late = folderWith({ expr: '#!/bin/sh\necho hidden' });
    vi.stubEnv('PATH', `${tools}/bin:${process.env.PATH}:${late}`);
    expect(await outputOf({ command: shell('date; expr 1 + 1') })).toEqual(['own', '2']);
  });

  it("gets the host's PATH with hostPath, so that a script finds the files beside it", async () => {
    const serve = `exec node -e 'http.createServer((_, response) => response.end()).listen(8080)'`;
    const tools = folderWith({
      'bin/start': 'cd "$(dirname "$BASH_SOURCE")/.." && . lib/first',
      'lib/first': '. "$(dirname "$(command -v start)")/../lib/second"',
      'lib/second': serve,
    });
    vi.stubEnv('PATH', `${tools}/bin:${process.env.PATH}`);
    const load = [{ http: 'http://one:8080/', request: () => ({}) }];
    const machine = { command: ['bash', 'start'], mayIdle: false, cwd: folderWith() };
    const { result } = await trial(idle(machine, { load, hostPath: true }));
    expect(result.verdict, result.reason).toBe('pass');
    expect(result.toolchain.variables.PATH).toContain(`${tools}/bin`);
  });

  it('gives Python one heap, wherever its environment is and whatever bytecode there is', async () => {
    // The text is new, so the first trial finds no bytecode in Ordeal's cache either.
    const cwd = folderWith({ 'own.py': `value = 'a' # ${folderWith()}` });
    const print =
      'import own, json, sys, ctypes; print(own.value, sys.prefix, ctypes.CDLL(None).malloc(999))';
    const inEnvironment = (folder) => {
      execFileSync('python3', ['-m', 'venv', '--without-pip', folder]);
      fs.writeFileSync(
        join(folder, 'bin/tool'),
        `#!${folder}/bin/python\nimport sys; sys.path.append('.'); ${print}`,
        { mode: 0o755 },
      );
      vi.stubEnv('PATH', `${folder}/bin:${process.env.PATH}`);
      return outputOf({ cwd, command: shell(`python3 -c '${print}'; tool`) }).finally(
        vi.unstubAllEnvs,
      );
    };
    const first = await inEnvironment(folderWith());
    expect(first).toEqual(Array(2).fill(expect.stringMatching(/^a \/ordeal\/venv -?\d+$/)));
    execFileSync('python3', ['-m', 'compileall', cwd]);
    expect(
      await inEnvironment(join(folderWith(), 'a/much/longer/path/than/the/first/one')),
    ).toEqual(first);
    fs.writeFileSync(join(cwd, 'own.py'), "value = 'b'");
    expect((await inEnvironment(join(cwd, '.venv')))[0]).toMatch(/^b \/ordeal\/venv /);
  });

  it.each([
    ['lib/modules', /^\/ordeal\/jdk\/home\/bin\/java$/],
    ['lib/modules/kernel', /ordeal-host-\w+\/bin\/java$/],
  ])('moves only a JDK: with the file %s, java is at %s', async (file, path) => {
    const folder = folderWith({ [file]: '', 'bin/java': '#!/bin/sh\necho $0' });
    vi.stubEnv('PATH', `${folder}/bin:${process.env.PATH}`);
    expect((await outputOf({ command: shell('java') }))[0]).toMatch(path);
  });

  it("keeps and records the user's name beside a server, which may know it as an account", async () => {
    vi.stubEnv('USER', 'colleague');
    const machine = { command: shell('echo $USER'), cwd: folderWith() };
    const machines = {
      one: { ...machine, mayIdle: true },
      db: { ...machine, command: ['sh', '-c', `exec ${listen}`], server: { port: 1 } },
    };
    const { processes, toolchain } = await resultOf({}, { machines });
    expect(processes.map(({ output }) => output)).toEqual([['colleague']]);
    expect(toolchain.variables.USER).toBe('colleague');
  });

  it('keeps a variable that names HOME itself', async () => {
    for (const name of ['HOME', 'PYTHONPATH']) vi.stubEnv(name, import.meta.dirname);
    expect(await outputOf({ command: shell('echo $PYTHONPATH') })).toEqual(['/ordeal/home']);
  });

  it('keeps the time of a file across a restart', async () => {
    const command = shell('test -e file || { sleep 3; touch file; }; date -r file +%T');
    const faults = { script: [{ kind: 'crash', target: 'one', atMs: 0, durationMs: 100 }] };
    const times = await outputOf(
      { command },
      { faults, phases: { ...phases, warmUpMs: 5_000, calmMs: 8_000 } },
    );
    expect(times).toEqual(['00:00:03', '00:00:03']);
  });

  it('is named when it differs, and a failure is then not called fixed', async () => {
    const folder = new ScenarioFolder();
    onTestFinished(() => folder.remove());
    const tool = join(folderWith(), 'tool');
    const install = (path, text) => fs.writeFileSync(path, `#!/bin/sh\n${text}`, { mode: 0o755 });
    const serve = `exec node -e 'http.createServer((_, response) => response.end()).listen(8080)'`;
    install(tool, 'exit 1');
    install(folder.file('service'), `$1 || exit 1; ${serve}`);
    const load = "[{ http: 'http://one:8080/', request: () => ({}) }]";
    const given = idle(
      { command: ['./service', tool], mayIdle: false },
      { complete: true, acceptGaps: ['loss-not-checked'] },
    );
    const file = folder.write(
      'idle.ts',
      `export default { ...${JSON.stringify(given)}, load: ${load} };`,
    );
    const ordeal = async (command, ...more) =>
      (await capturedIn(folder, command, file, '--seed', '1', ...more)).stdout;
    const sweep = async () =>
      (await capturedIn(folder, 'run', file, '--runs', '1', '--no-shrink', '-j', '1')).stdout;
    const stored = /--plan (\S*store\S*)/.exec(await sweep())[1];

    install(tool, 'exit 0');
    const difference = `the toolchain differs: there is another version of ${tool}`;
    expect(await ordeal('replay')).toContain(`That proves no fix, because ${difference}.`);
    expect(await ordeal('replay', '--plan', stored)).toContain(difference);
    expect(await sweep()).toMatch(new RegExp(`^ +no longer reached .*${difference}`, 'm'));

    install(tool, 'exit 2');
    expect(await sweep()).toMatch(/^ +still fails /m);
    install(folder.file('service'), `$1; ${serve}`);
    expect(await ordeal('replay')).toContain(
      'The project has another version or build of service.',
    );
    expect(await sweep()).toMatch(/^ +fixed /m);
  });
});
