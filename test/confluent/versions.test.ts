import { join } from 'node:path';
import { expect, it } from 'vitest';
import { confluentBinding } from '../../src/confluent/binding.ts';
import { nodeRdkafkaBinding } from '../../src/confluent/node-rdkafka.ts';
import { checkImports } from '../../src/node-runtime/loader/check-imports.ts';
import { linesOf, writePackage } from '../node-runtime/stage.ts';

const confluent = '@confluentinc/kafka-javascript';
const installed = (name: string, version: string, addon = 'node-librdkafka') => ({
  [`node_modules/${name}/package.json`]: JSON.stringify({ name, version }),
  [`node_modules/${name}/index.js`]: `module.exports = require('bindings')('${addon}')`,
});

async function errorOf(name: string, version: string, use: string): Promise<string> {
  const source = `try { const addon = require('${name}'); ${use} }
    catch (error) { console.log(error.message) }`;
  const lines = await linesOf(source, {
    files: installed(name, version, name === confluent ? 'confluent' : undefined),
    addons: {
      'node-librdkafka': (context) => nodeRdkafkaBinding(context, () => {}),
      confluent: (context) => confluentBinding(context, () => {}),
    },
  });
  return lines.join('\n');
}

it('refuses a node-rdkafka before 2.9, before the trial and when it loads', async () => {
  const check = (version: string) => () => {
    const files = { ...installed('node-rdkafka', version), 'a.cjs': "require('node-rdkafka')" };
    checkImports(join(writePackage(files), 'a.cjs'));
  };
  const refusal = /node-rdkafka 2\.8\.1 .*: install node-rdkafka 2\.9 or later/;
  expect(check('2.8.1')).toThrow(refusal);
  expect(await errorOf('node-rdkafka', '2.8.1', '')).toMatch(refusal);
  for (const version of ['2.9.0', '2.10.0', '3.0.0']) expect(check(version)).not.toThrow();
});

it.each([
  ['node-rdkafka', '4.0.0', 'avoid the call, install node-rdkafka 3.6, or'],
  ['node-rdkafka', '3.6.1', 'avoid the call, or'],
  ['a-fork', '1.0.0', 'avoid the call, install node-rdkafka 3.6, or'],
  [confluent, '2.0.0', `avoid the call, install ${confluent} 1.11, or`],
])('names %s %s when it calls an unknown method', async (name, version, remedy) => {
  expect(await errorOf(name, version, 'new addon.Producer({}, {}).fly()')).toContain(
    `fly of the addon of ${name} ${version} is not part of the simulated machine: ${remedy}`,
  );
});

it('suggests a token callback only to the package that has one', async () => {
  const use = `new addon.Producer({ 'sasl.oauthbearer.method': 'oidc' }, {})`;
  expect(await errorOf(confluent, '1.11.1', use)).toContain('oauthbearer_token_refresh_cb');
  expect(await errorOf('node-rdkafka', '3.6.1', use)).toContain('use PLAIN or SCRAM');
});

it('makes a salt for bcrypt 1, which passes no minor version', async () => {
  const source = `console.log(require('bcrypt').gen_salt_sync(5, Buffer.alloc(16)))`;
  const files = installed('bcrypt', '1.0.3', 'bcrypt_lib');
  expect(await linesOf(source, { files })).toEqual([`$2a$05$${'.'.repeat(22)}`]);
});
