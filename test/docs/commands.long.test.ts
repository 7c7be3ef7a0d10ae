// @slowest
/**
 * Runs every `npx ordeal` command of the README, the guides and the templates. To keep that cheap,
 * `scenarios/orders.ts` is replaced by a tiny scenario that fails, budgets are cut to the minimum,
 * and commands that are then equal run once. `test/runtimes/readme.sh` follows the README with the
 * real one.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { sendSignal } from '../../src/sweep/workers/send-signal.ts';
import { captured } from '../cli/captured.ts';
import { scenarios } from '../cli/scenario-folder.ts';
import { freePorts } from '../cli/served-cluster.ts';
import { keepWorkersWarm } from '../cli/warm-workers.ts';
import { filesIn, guides, read, root } from './pages.ts';
import { temporaryProject } from './project.ts';

keepWorkersWarm();

const project = temporaryProject();
const workload = { producers: 1, consumers: 1, recordsPerSecond: 5 };
const orders = {
  name: 'orders',
  description: 'It fails at once.',
  workload,
  ...scenarios.unhealed,
};
project.write('scenarios/orders.ts', `export default ${JSON.stringify(orders)};\n`);

for (const name of ['server.properties', 'producer.properties', 'consumer.properties', 'kafka.env'])
  project.write(name, read(`test/fixtures/audit/${name}`));
project.write('images/compose.yaml', read('examples/compose/compose.yaml'));
project.write('topics.txt', read('test/fixtures/audit/describe.txt'));

const port = await freePorts(8);
const [redisPort, controlPort] = [port + 6, port + 7];
const hasRedis = spawnSync('redis-server', ['--version']).status === 0;

/** Replacements that make a command cheap, and independent of this machine's ports. */
const scaled: readonly (readonly [RegExp, string])[] = [
  [/\$\{\{.*?\}\}/g, '1'],
  [/scenarios\/(regressions\/)?\*\.ts/, 'scenarios/orders.ts'],
  // `test/runtimes/apache-kafka.sh` has the jars.
  [/ --kafka \S+/, ''],
  // `test/runtimes/container-flag.sh` has an engine and an image.
  [/ --in-container/, ''],
  [/coordinator-failover|(?<=^run )(upgrade|swarm)/, 'scenarios/orders.ts'],
  [/^init$/, 'init --example'],
  [/^init --images$/, 'init images --images'],
  // The scenario that the guide's `init --entry` writes.
  [/^try --/, 'try scenarios/shop.ts --'],
  [/^try$/, 'try scenarios/shop.ts'],
  [/^run$/, 'run --runs 1'],
  [/^run --/, 'run scenarios/orders.ts --'],
  [/--runs \d+|(?<=^run \S+ )--seed 1$/, '--runs 1'],
  [/^((?:run|hunt) .*--budget) \w+/, '$1 1t'],
  [/^(shrink .*--budget) \w+/, '$1 1t'],
  [/^(explain .*--budget) \w+/, '$1 1s'],
  [/^(?:run|hunt) .*/, '$& -j 1 --no-shrink'],
  [/^(?:shrink|explain|worker) .*/, '$& -j 1'],
  [/\*\.properties --require \S+/, 'server.properties --require at-least-once'],
  [/^audit .*/, '$& --guarantees at-least-once --faults consumer-crash --rounds 1 -j 1'],
  [/redis:\S+/, `redis://127.0.0.1:${redisPort}`],
  [/--control \d+/, `--control ${controlPort} --port ${port}`],
];

const sources = [...guides, ...filesIn('templates'), 'README.md', 'docs/getting-started.md'];

/** A command ends with its line, its inline code or a comment. */
const commands = new Set(
  sources
    .flatMap((source) => [...read(source).matchAll(/npx ordeal ([^`#\n]+)/g)])
    .map(([, command]) => scaled.reduce((text, rule) => text.replace(...rule), command!.trim())),
);

const servers: ChildProcess[] = [];

/** Starts a process that runs until it is stopped, and waits until it is ready. */
function started(command: string, words: readonly string[], ready: RegExp): Promise<void> {
  const child = spawn(command, words, { cwd: project.path, stdio: 'pipe' });
  servers.push(child);
  let output = '';
  return new Promise((resolve, reject) => {
    child.stderr.on('data', (text) => (output += text));
    child.stdout.on('data', (text) => {
      output += text;
      if (ready.test(output)) resolve();
    });
    child.once('exit', () => reject(new Error(`${words.join(' ')} exited: ${output}`)));
  });
}

afterAll(async () => {
  for (const server of servers.toReversed()) {
    if (server.exitCode !== null || server.signalCode !== null) continue;
    sendSignal(server, 'SIGINT');
    await once(server, 'exit');
  }
});

const readyLines: Readonly<Record<string, RegExp>> = {
  serve: /control at http/,
  play: /http:\/\/127/,
  worker: /ready for trials/,
};

/** The scenario fails, and `explain` has too little time to finish. */
function exitCodesOf(command: string): number[] {
  if (command.startsWith('explain ')) return [0, 2];
  return /^(run|replay|hunt|report --merge) /.test(command) ? [1] : [0];
}

describe('a command of the manual', () => {
  it.for([...commands])('works: %s', async (command, { skip }) => {
    const words = command.split(/ +/);
    if (command.includes('redis:') && !hasRedis && process.env.CI === undefined) skip();
    if (words[0] === 'worker') {
      const flags = ['--port', `${redisPort}`, '--bind', '127.0.0.1', '--save', ''];
      await started('redis-server', flags, /Ready to accept/);
    }
    const ready = readyLines[words[0]!];
    if (ready !== undefined)
      return started(process.execPath, [join(root, 'bin/ordeal.js'), ...words], ready);
    const { code, stderr } = await captured(...words);
    expect(exitCodesOf(command), stderr).toContain(code);
  });
});
