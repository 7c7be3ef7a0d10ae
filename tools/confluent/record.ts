/**
 * Records what the programs of test/confluent print on the real addon.
 *
 *   npx tsx tools/confluent/record.ts <directory> [case...]
 *
 * `directory` is a project in which @confluentinc/kafka-javascript is installed with its addon.
 */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { cluster } from '../../src/cluster.ts';

const [directory, ...chosen] = process.argv.slice(2);
if (directory === undefined) throw new Error('Name a project that has the real addon.');
const tests = resolve(import.meta.dirname, '../../test/confluent');
const programs = resolve(directory, 'programs');
const file = join(tests, 'librdkafka.json');
cpSync(join(tests, 'programs'), programs, { recursive: true });

const live = await cluster({
  brokers: 3,
  properties: {
    'auto.create.topics.enable': 'false',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  },
  settings: { groupMaxSize: 3, groupConsumerMaxSize: 3 },
});
async function linesOf(...args: string[]): Promise<string[]> {
  // Each waiting call of the addon takes a thread, and the error tables run many at once.
  const env = { BROKERS: live.brokers.join(','), UV_THREADPOOL_SIZE: '128' };
  const options = { env, timeout: 120_000 };
  const main = join(programs, 'main.cjs');
  const { stdout } = await promisify(execFile)(process.execPath, [main, ...args], options);
  return stdout.trimEnd().split('\n');
}

const recorded = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
const names = chosen.length > 0 ? chosen : await linesOf();
const waiting = [...names];
for (const name of names) recorded[name] ??= [];
async function work(): Promise<void> {
  for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
    try {
      recorded[name] = await linesOf(name);
    } catch (error) {
      console.error(`${name} failed: ${error}\n${(error as { stdout?: string }).stdout}`);
      process.exitCode = 1;
    }
  }
}
await Promise.all([work(), work(), work(), work()]);
await live.close();
writeFileSync(file, `${JSON.stringify(recorded, null, 2)}\n`);
