/**
 * The process of a test's cluster: all brokers run in it, apart from the test's own event loop and
 * mocked clocks. It does what the test asks over its channel, and ends when that closes, however
 * the test's process came to its end; its temporary data go with it.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { issueInWords } from '../../harness/scenario/input-error.ts';
import { lockDirectory } from '../../real/lock.ts';
import { loopback } from '../addresses.ts';
import { type ControlOptions, tokenProblem } from '../control/access.ts';
import { type OperationName, perform } from '../control/operations.ts';
import type { ControlDoor } from '../control/server.ts';
import { brokerIds } from '../layout.ts';
import { LiveCluster } from '../live-cluster.ts';
import { InProcessMachine } from '../machines/in-process.ts';
import type { ClusterState } from '../state.ts';
import type { Answer, Call, Started } from './messages.ts';
import { type ClusterOptions, clusterOptionsSchema } from './options.ts';
import { prepare } from './prepare.ts';

let cluster: LiveCluster | null = null;
/** Run when the process ends. */
const releases: (() => void)[] = [];

export function serveTest(): void {
  process.on('message', (call: Call) => {
    answer(call).then((told) => process.connected && process.send!(told, () => {}));
  });
  process.on('disconnect', () => {
    cluster?.kill();
    for (const release of releases) release();
    process.exit(0);
  });
  // An interrupt reaches the whole foreground group: the test's process decides what it means.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
}

async function answer({ call, does, input }: Call): Promise<Answer> {
  try {
    if (does === 'start') return { call, result: await start(input as ClusterOptions) };
    if (does === 'stop') return { call, result: await cluster?.stop() };
    return { call, result: await perform(does as OperationName, input, cluster!) };
  } catch (error) {
    const { name, message } = error as Error;
    return { call, problem: { name, message } };
  }
}

async function start(given: ClusterOptions): Promise<Started> {
  const parsed = clusterOptionsSchema.safeParse(given);
  if (!parsed.success) throw new RangeError(parsed.error.issues.map(issueInWords).join('; '));
  const { data, topics, host = loopback, control: port, controlToken: token } = parsed.data;
  const control = port === undefined ? undefined : { host, port, token };
  const problem = control === undefined ? null : tokenProblem(control, 'controlToken');
  if (problem !== null) throw new RangeError(problem);
  const directory =
    data === undefined ? mkdtempSync(join(tmpdir(), 'ordeal-cluster-')) : resolve(data);
  if (data === undefined) releases.push(() => rmSync(directory, { recursive: true, force: true }));
  const lock = (path: string): void => {
    if (data !== undefined) releases.push(lockDirectory(path).release);
  };
  const { layout, warnings } = await prepare(parsed.data, directory, lock);
  const log = (line: string): void => void process.stderr.write(`${line}\n`);
  for (const warning of warnings) log(`warning: ${warning}`);
  const machineOptions = {
    layout: () => cluster?.layout ?? layout,
    directory,
    syncs: data !== undefined,
    log,
  };
  const made = new LiveCluster(
    layout,
    directory,
    (id, events) => new InProcessMachine(id, machineOptions, events),
  );
  cluster = made;
  made.start();
  await made.waitFor({ isHealthy: true }, startTimeoutMs);
  const state = await createMissing(made, topics, Math.min(3, brokerIds(layout).length));
  const door = control === undefined ? null : await openDoor(made, control);
  return {
    state,
    warnings,
    directory,
    isTemporary: data === undefined,
    control: door?.url ?? null,
  };
}

/** Data that were there before may hold them. */
async function createMissing(
  made: LiveCluster,
  topics: ReturnType<typeof clusterOptionsSchema.parse>['topics'],
  most: number,
): Promise<ClusterState> {
  const known = new Set(made.state().partitions.map(({ name }) => name));
  const missing = topics.filter(({ name }) => !known.has(`${name}-0`));
  await made.createTopics(
    missing.map((topic) => ({ ...topic, replicationFactor: topic.replicationFactor ?? most })),
  );
  const led = topics.map(({ name }) =>
    made.waitFor({ leader: { of: `${name}-0` } }, startTimeoutMs),
  );
  await Promise.all(led);
  return made.waitFor({ isHealthy: true }, startTimeoutMs);
}

const startTimeoutMs = 30_000;

/** Loaded only where it is wanted: HTTP takes longer to load than a node does to start. */
async function openDoor(cluster: LiveCluster, options: ControlOptions): Promise<ControlDoor> {
  const { listenForControl } = await import('../control/server.ts');
  return listenForControl(cluster, options);
}
