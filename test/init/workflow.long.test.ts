import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse as parseJson } from 'jsonc-parser';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { clearProjectCaches } from '../../src/base/project-cache.ts';
import { draftOf } from '../../src/init/draft.ts';
import { init, initCommand } from '../../src/init/init.ts';
import { readProject } from '../../src/init/read/read-project.ts';
import { tarballNote, workflowFiles } from '../../src/init/write/project-files.ts';

function projectWith(files) {
  const project = join(mkdtempSync(join(tmpdir(), 'ordeal-workflow-')), 'project');
  onTestFinished(() => rmSync(dirname(project), { recursive: true }));
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text, { mode: 0o755 });
  }
  return project;
}

const installs = (project, folders = [], draft = undefined) =>
  parse(workflowFiles(project, folders, draft).get('.github/workflows/ordeal.yml'))
    .jobs.trials.steps.slice(2, -2)
    .map((step) => Object.values(step).join(' in '));

it('installs each package with the manager of its lock file', () => {
  const project = projectWith({
    'package-lock.json': '',
    'a/pnpm-lock.yaml': "lockfileVersion: '6.0'",
    'b/package.json': '{ "packageManager": "yarn@1.22.0", "workspaces": ["*"] }',
    'b/package-lock.json': '',
    'b/yarn.lock': '',
    'b/member/package.json': '{}',
    'c/package.json': '{}',
    'd/bun.lock': '',
    'e/package.json': '{ "packageManager": "yarn@4.1.0" }',
    'e/yarn.lock': '\n__metadata:',
  });
  expect(installs(project, ['src', 'a/src', 'b/member', 'c', join(project, 'd'), 'e'])).toEqual([
    'oven-sh/setup-bun@v2',
    'npm ci',
    'npx --yes pnpm@8 install --frozen-lockfile in a',
    'npx --yes yarn@1 install --frozen-lockfile in b',
    'npm install in c',
    'bun install --frozen-lockfile in d',
    expect.stringContaining('--package @yarnpkg/cli-dist@4.1.0 yarn install --immutable in e'),
  ]);
});

it.each([
  ['10', {}],
  ['10.34.10', { 'node_modules/.modules.yaml': 'packageManager: pnpm@10.34.10' }],
  ['12.31.0', { 'node_modules/.modules.yaml': '{ "packageManager": "pnpm@12.31.0" }' }],
])('takes pnpm %s, by the release that has installed the project', (version, files) => {
  const project = projectWith({ 'pnpm-lock.yaml': "lockfileVersion: '9.0'", ...files });
  expect(installs(project)).toEqual([`npx --yes pnpm@${version} install --frozen-lockfile`]);
});

it('installs the real servers and builds the real processes of the scenario', () => {
  const project = projectWith({
    'worker/requirements.txt': 'confluent-kafka\npymongo',
    'worker/main.py': 'import confluent_kafka, pymongo\nif __name__ == "__main__":\n  pass',
    'worker/venv/bin/python3': '',
  });
  expect(installs(project, [], draftOf(readProject(project)))).toEqual([
    'npm install',
    expect.stringMatching(/conda-forge mongodb && echo ORDEAL_MONGOD=/),
    expect.stringMatching(/ venv\/bin\/pip install -r requirements.txt in worker$/),
    expect.stringContaining('sysctl'),
  ]);
});

it('keeps a copy of a tarball from outside the project, and says so', () => {
  const project = projectWith({
    'package.json': '{ "devDependencies": { "ordeal": "file:../o.tgz" } }',
    '../o.tgz': 'packed',
  });
  expect(installs(project)[0]).toBe('npm pkg set devDependencies.ordeal=file:./.github/ordeal.tgz');
  expect(init(project)).toContain('ordeal.tgz. Commit it');
  expect(readFileSync(join(project, '.github/ordeal.tgz'), 'utf8')).toBe('packed');
});

function withoutPackage(files: Record<string, string>): string {
  const project = projectWith(files);
  rmSync(join(project, 'package.json'));
  return project;
}

const java = {
  'src/main/java/App.java': 'class App { static void main(String[] a) {} }',
};
const python = { 'main.py': 'import confluent_kafka\nif __name__ == "__main__":\n  pass' };
const go = {
  'worker/go.mod': 'module worker\nrequire github.com/twmb/franz-go v1.20.0',
  'worker/main.go': 'package main\nimport "github.com/twmb/franz-go/pkg/kgo"\nfunc main() {}',
};
const jdk = { '../jdk/bin/java': '', '../jdk/release': 'JAVA_VERSION="21.0.2"' };
const setUpJava = (version: number): object => ({
  uses: 'actions/setup-java@v6',
  with: { distribution: 'temurin', 'java-version': version },
});
const setUpPython = (version: string): object => ({
  uses: 'actions/setup-python@v7',
  with: { 'python-version': version },
});
const inRoot = (run: string): object => ({ run, 'working-directory': '.' });

it.each<[string, Record<string, string>, object[]]>([
  [
    'Maven',
    { ...java, ...jdk, 'pom.xml': 'kafka-clients' },
    [setUpJava(21), inRoot('mvn -DskipTests package')],
  ],
  [
    'Gradle',
    { ...java, 'build.gradle': 'kafka-clients', gradlew: '' },
    [setUpJava(25), inRoot('./gradlew assemble')],
  ],
  [
    'Go',
    go,
    [
      { uses: 'actions/setup-go@v7', with: { 'go-version-file': 'worker/go.mod' } },
      { run: 'go build -o bin/worker ./', 'working-directory': 'worker' },
    ],
  ],
  [
    'pip',
    {
      ...python,
      'requirements.txt': '',
      'venv/bin/python3': '',
      'venv/pyvenv.cfg': 'home = /usr/bin\nversion = 3.10.2',
    },
    [
      setUpPython('3.10'),
      inRoot('python3 -m venv venv && venv/bin/pip install -r requirements.txt'),
    ],
  ],
  [
    'uv',
    { ...python, 'uv.lock': '' },
    [setUpPython('3.x'), { run: 'pip install uv' }, inRoot('uv sync')],
  ],
  [
    'Pipenv',
    { ...python, Pipfile: '' },
    [
      setUpPython('3.x'),
      { run: 'pip install pipenv' },
      inRoot('PIPENV_VENV_IN_PROJECT=1 pipenv install'),
    ],
  ],
])('sets up and builds a project of %s that has no package.json', (_, files, build) => {
  const project = withoutPackage(files);
  vi.stubEnv('PATH', join(project, '../jdk/bin'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const [[, text]] = workflowFiles(project, [], draftOf(readProject(project)));
  const { trials, hunt } = parse(text).jobs;
  const steps = [
    { uses: 'actions/setup-node@v7', with: { 'node-version': 26 } },
    { run: 'npm install --global ./.github/ordeal.tgz' },
    ...build,
    { run: 'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0' },
  ];
  expect(trials.steps.slice(1, -1)).toEqual([
    ...steps,
    { run: 'ordeal run --runs 20 --budget 8m' },
  ]);
  expect(hunt.steps.slice(1, -3)).toEqual(steps);
  expect(hunt.steps.at(-2).run).toMatch(/^ordeal hunt /);
});

it('asks for the tarball of a project without package.json, until it is there', () => {
  const project = withoutPackage({ '.github/CODEOWNERS': '' });
  const files = workflowFiles(project, []);
  expect(tarballNote(project, files)).toContain(".github/ordeal.tgz. Copy Ordeal's tarball there");
  expect(tarballNote(project, new Map())).toBe('');
  writeFileSync(join(project, '.github/ordeal.tgz'), 'packed');
  expect(tarballNote(project, files)).toBe('');
});

it('installs Ordeal globally unless a package around the project can install it', () => {
  const project = withoutPackage({ 'a/package.json': '{}', '../package.json': '{}' });
  expect(installs(project, ['a'])).toEqual([
    'npm install --global ./.github/ordeal.tgz',
    'npm install in a',
  ]);
  execFileSync('git', ['init', '-q', dirname(project)]);
  clearProjectCaches();
  expect([...workflowFiles(project, []).values()][0]).not.toContain('--global');
});

const read = (project, file) => readFileSync(join(project, file), 'utf8');

it('puts the workflow of a subfolder at the root of the repository', () => {
  const project = projectWith({ 'package-lock.json': '', 'a/package.json': '{}' });
  execFileSync('git', ['init', '-q', dirname(project)]);
  const [[path, text]] = workflowFiles(project, ['a']);
  const { defaults, jobs } = parse(text);
  expect([path, defaults.run]).toEqual([
    '../.github/workflows/ordeal-project.yml',
    { 'working-directory': 'project/' },
  ]);
  expect(jobs.trials.steps).toMatchObject([
    {},
    { with: { 'cache-dependency-path': 'project/package-lock.json' } },
    { run: 'npm ci' },
    { 'working-directory': 'project/a' },
    {},
    { with: { path: 'project/reports' } },
  ]);
});

it('keeps its files out of the build, the linter, the formatter and git', () => {
  const project = projectWith({
    'package.json': '{ "devDependencies": { "eslint": "8", "prettier": "3", "vitest": "4" } }',
    'node_modules/a/index.js': '',
    'tsconfig.json': '\ufeff{\n  // é\n  "compilerOptions": { "outDir": "dist" }\n}\n',
    'tsconfig.build.json': '{ "extends": "./tsconfig.json", "exclude": ["test"] }',
    'tsconfig.app.json': '{ "include": ["src"] }',
    '.eslintrc.json': '{}',
    '.gitignore': 'dist\r\n.env',
  });
  init(project);
  const own = ['scenarios', 'service/billing.ts'];
  expect(read(project, 'tsconfig.json')).toMatch(/^\ufeff\{\n {2}\/\/ é/);
  expect(parseJson(read(project, 'tsconfig.json')).exclude).toEqual([
    'node_modules',
    'dist',
    ...own,
    'test/orders.test.ts',
  ]);
  expect(parseJson(read(project, 'tsconfig.build.json')).exclude).toEqual(['test', ...own]);
  expect(read(project, 'tsconfig.app.json')).toBe('{ "include": ["src"] }');
  expect(read(project, '.gitignore')).toBe('dist\r\n.env\r\nnode_modules\r\n/reports/\r\n');
  for (const file of ['.eslintignore', '.prettierignore'])
    expect(read(project, file)).toContain('/scenarios\n');
  expect(init(project)).not.toMatch(/^(written|added to)/m);
});

it('writes only the scenario and the example service with --scenario-only', async () => {
  const project = projectWith({});
  await initCommand(project, { scenarioOnly: true }, () => {});
  const there = ['scenarios', '.github', 'test', 'AGENTS.md'].filter((one) =>
    existsSync(join(project, one)),
  );
  expect(there).toEqual(['scenarios']);
});

it.each([
  [{ 'go.mod': '' }, 'written in Go'],
  [
    {
      'package.json':
        '{ "scripts": { "start": "host a.json" }, "dependencies": { "kafkajs": "2" } }',
    },
    '--entry',
  ],
])('writes no example into a project with %j', async (files, advice) => {
  const project = projectWith(files);
  let said = '';
  await expect(
    initCommand(project, {}, (text) => {
      said += text;
    }),
  ).rejects.toThrow('cannot run yet');
  expect([said, existsSync(join(project, 'service'))]).toEqual([
    expect.stringContaining(advice),
    false,
  ]);
});
