// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has that syntax
import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { UsageError } from '../../../src/sweep/exit.ts';
import { app, draft, draftIn, folderWith } from './drafted.ts';

it('merges anchors, extended services, included files and the override file', async () => {
  const folder = folderWith({
    '.env': 'TAG=2\nCOMPOSE_PROFILES=extra',
    'compose.yaml': `
include: [db/compose.yaml]
x-base: &base { image: 'app:\${TAG}', profiles: [extra] }
services:
  api:
    <<: *base
    extends: { file: base/common.yaml, service: common }
    environment: [B=own, 'C=\${NONE:-\${NO:-\${TAG}}}']
    user: nobody`,
    'compose.override.yaml': 'services:\n  api:\n    user: !reset\n    command: [new]',
    'base/common.yaml': {
      services: { common: { command: 'old', env_file: 'a.env', volumes: ['./a.env:/a'] } },
    },
    'base/a.env': 'A="x y" # comment\nB=file',
    'db/compose.yaml': { services: { db: { image: 'postgres:${VERSION}' } } },
    'db/.env': 'VERSION=17',
  });
  const { api, db } = (await draftIn(folder)).machines;
  expect(api).toMatchObject({ image: 'app:2', command: ['new'], mounts: { '/a': 'base/a.env' } });
  expect([api.env, api.user]).toEqual([{ A: 'x y', B: 'own', C: '2' }, undefined]);
  expect(db.image).toBe('postgres:17');
});

it('drops the variables of an env_file that the override file replaces', async () => {
  const override = 'services:\n  api:\n    env_file: !override [new.env]';
  const files = { 'compose.override.yaml': override, 'old.env': 'OLD=1', 'new.env': 'NEW=1' };
  const { machines } = await draft({ api: { ...app, env_file: 'old.env' } }, files);
  expect(machines.api.env).toEqual({ NEW: '1' });
});

it('reads the named files, also of version 1, with the variables of --env', async () => {
  const files = { 'a.yml': { api: { image: 'app:$TAG', links: ['db'] }, db: { image: 'mysql' } } };
  const flags = { images: ['a.yml', 'b.yml'], env: ['TAG=3'] };
  const { machines } = await draft({}, { ...files, 'b.yml': { services: { more: app } } }, flags);
  expect(machines).toMatchObject({ api: { image: 'app:3', dependsOn: ['db'] }, more: app });
});

it('copies no secret of .env, of an ignored file or of the shell', async () => {
  const digest = `app@sha256:${'1a'.repeat(32)}`;
  const services = {
    db: { image: 'postgres', environment: { POSTGRES_PASSWORD: '${DB_PASSWORD}' } },
    api: {
      image: '${IMAGE}',
      env_file: '.env',
      environment: { SAME: 'postgres://u:hunter2@db/u', FROM_SHELL: '${HOME}', PATH: null },
    },
  };
  const folder = folderWith({
    'compose.yaml': { services },
    '.env': `DB_PASSWORD=hunter2\nURL=postgres://u:\${DB_PASSWORD}@db/u\nIMAGE=${digest}`,
    'compose.override.yaml': { services: { api: { environment: { API_TOKEN: 'hunter3' } } } },
    '.gitignore': 'compose.override.yaml',
  });
  execFileSync('git', ['init', '-q', folder]);
  const { machines, text, output } = await draftIn(folder);
  const url = `postgres://u:${machines.db.server.login.password}@db/u`;
  expect(text + output).not.toContain('hunter');
  expect(machines.api).toMatchObject({
    image: digest,
    env: { URL: url, SAME: url, FROM_SHELL: '' },
  });
  expect(machines.api.env.PATH).toBeUndefined();
  expect(output).toContain('are empty: HOME.');
  const given = await draftIn(folder, { env: ['DB_PASSWORD=hunter2'] });
  expect(given.machines.api.env.URL).toBe('postgres://u:hunter2@db/u');
});

it('mounts secrets and configs, and reads a password from its file', async () => {
  const db = {
    image: 'postgres',
    environment: { POSTGRES_PASSWORD_FILE: '/run/secrets/pw' },
    secrets: ['pw'],
    configs: [{ source: 'file', target: '/etc/a' }, 'inline'],
  };
  const configs = { file: { file: 'a' }, inline: { content: 'x' } };
  const { machines, text, output } = await draft(
    {},
    {
      'compose.yaml': { services: { db }, secrets: { pw: { file: 'pw' } }, configs },
      pw: 'hunter2\n',
      a: '',
    },
  );
  expect(machines.db.mounts).toEqual({ '/run/secrets/pw': 'pw', '/etc/a': 'a' });
  expect(machines.db.server.login).toEqual({ password: 'hunter2' });
  expect(text).not.toContain('hunter2');
  expect(output).toContain('db: configs./inline');
});

it('keeps the text of the file out of the code and the terminal', async () => {
  const odd = "a'\n*/\u2028throw 1//\u001b[2J";
  const { machines, output } = await draft({
    [odd]: { ...app, [odd]: 1, environment: { [odd]: odd } },
  });
  expect(Object.values(machines)).toMatchObject([{ env: { [odd]: odd } }]);
  expect(output).not.toContain('\u001b');
});

it('writes a workflow that builds the images, and replaces only an unedited draft', async () => {
  const services = { api: { build: '.' }, db: { image: 'postgres:17' } };
  const { folder } = await draft(services, {}, { scenarioOnly: false });
  const { steps } = parse(readFileSync(join(folder, '.github/workflows/ordeal.yml'), 'utf8')).jobs
    .trials;
  expect(steps).toContainEqual({ run: 'docker compose -p shop -f compose.yaml build api' });
  expect(steps).toContainEqual({ run: 'docker pull postgres:17' });
  expect((await draftIn(folder)).output).toContain('written scenarios/shop.ts');
  appendFileSync(join(folder, 'scenarios/shop.ts'), '// mine');
  expect((await draftIn(folder)).text).toContain('// mine');
});

const levels = (line: (at: number) => string) =>
  Array.from({ length: 40 }, (_, at) => line(at)).join('\n');
const one = (service: object) => ({ services: { api: { ...app, ...service } } });

it.each([
  ['compose.yaml:2: invalid YAML', 'services:\n\t- a'],
  ['compose.yaml:3: the key is there twice', 'services:\n  a: {}\n  a: {}'],
  ['compose.yaml:2: replace its non-breaking space', 'services:\n  a:\u00a0{}\n  b: {}'],
  ['it has no services', ''],
  ['expected `services`', '- a'],
  ['services.api.ports.0.target: expected a port', one({ ports: ['http'] })],
  ['services.api.environment: expected a list', one({ environment: 'A=1' })],
  ['services.api.command: close its quote', one({ command: "echo 'a" })],
  ['services.api.image: a ${…} is malformed', one({ image: '${A' })],
  ['services.api.user: remove its NUL', one({ user: '\0' })],
  ['services.api extends itself', one({ extends: 'api' })],
  ['it has no service base', one({ extends: 'base' })],
  ['it includes itself', { include: ['compose.yaml'] }],
  ['none.yaml: it is not a file', { include: ['none.yaml'] }],
  ['no container is left to run', { services: { kafka: { image: 'apache/kafka' } } }],
  ['more than 2000 values', one({ volumes: Array(2001).fill('/a') })],
  ['smaller than 1 MiB', '#'.repeat(2 ** 20 + 1)],
  ['a YAML alias', `a0: &a0 [x]\n${levels((n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`)}`],
  [
    'a YAML alias',
    `a0: &a0 {a: 1}\n${levels((n) => `a${n + 1}: &a${n + 1} {<<: [*a${n}, *a${n}]}`)}`,
  ],
  ['a YAML alias', `a: &a ${'x'.repeat(500_000)}\nb: [${'*a,'.repeat(900)}]`],
])('rejects a bad file with "%s"', async (message, content) => {
  const error = await draft({}, { 'compose.yaml': content }).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(error.message).toContain(message);
});

it('rejects files that include each other too often', async () => {
  const including = (at: number) => ({ include: [`${at}.yaml`, `${at}.yaml`] });
  const files = Array.from({ length: 40 }, (_, at) => [`${at}.yaml`, including(at + 1)]);
  const all = { ...Object.fromEntries(files), '40.yaml': one({}), 'compose.yaml': including(0) };
  await expect(draft({}, all)).rejects.toThrow('the project is too large');
});
