import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { relayEngines } from '../../../src/cli/container/relay.ts';
import { sendMessage } from '../../../src/processes/container/messages.ts';
import { exportFlags } from '../../../src/processes/images/store/containers.ts';
import { folderWith } from './kit.ts';

const name = `ordeal-export-${randomUUID()}`;
const create = `create --name ${name} ${exportFlags} sha256:${'0'.repeat(64)}`;

/** The mock engine prints its arguments. */
async function relayed(command: string, engine = 'docker') {
  const top = folderWith({ docker: '#!/bin/sh\necho "$@"; exit 7' });
  const [id, created] = [randomUUID(), [] as string[]];
  onTestFinished(relayEngines(top, [join(top, 'docker')], (_, one) => created.push(one)));
  sendMessage(top, { id, engine, command });
  const code = () => readdirSync(top).flatMap((one) => one.split('.code-')[1] ?? [])[0];
  await expect.poll(code).toBeDefined();
  return { code: code(), output: readFileSync(join(top, `${id}.out`), 'utf8').trim(), created };
}

describe("the relay to the host's engine", () => {
  it.each([
    'image inspect -- localhost/shop:1',
    'pull --platform linux/arm64 -- postgres:16',
    `export ${name}`,
  ])('runs "%s", and returns its output and exit code', async (command) => {
    expect(await relayed(command)).toEqual({ code: '7', output: command, created: [] });
  });

  it('announces a container that it creates, so that the host removes it', async () => {
    expect(await relayed(create)).toMatchObject({ output: create, created: [name] });
  });

  it.each([
    ['run shop', 'docker'],
    ['export database', 'docker'],
    ['rm --force --volumes database', 'docker'],
    ['image inspect -- shop --format x', 'docker'],
    ['info\nps', 'docker'],
    [create.replace('--pull', '--privileged --pull'), 'docker'],
    ['info', 'echo'],
  ])('rejects "%s" for %s', async (command, engine) => {
    expect(await relayed(command, engine)).toEqual({ code: '1', output: '', created: [] });
  });
});
