/**
 * Hostile clients against a simulated cluster, whose nodes are restarted now and then: what a
 * request has left in a log is read again by recovery, the cleaner and the coordinators. Throws
 * what a node throws; the same seed throws the same.
 */

import { secondsToMicros } from '../../src/base/time.ts';
import { moreLogDirectories } from '../../src/kafka/config.ts';
import { metadataApi } from '../../src/kafka/protocol/apis/03-metadata.ts';
import { findCoordinatorApi } from '../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { apiVersionsApi } from '../../src/kafka/protocol/apis/18-api-versions.ts';
import { apiByKey } from '../../src/kafka/protocol/apis.ts';
import type { Api } from '../../src/kafka/protocol/schema.ts';
import { SimRandom } from '../../src/sim/random.ts';
import { TestCluster } from '../../test/kafka/broker/cluster.ts';
import { fuzzTopics } from './frames.ts';
import { HostileClient, type Surroundings } from './hostile-client.ts';
import { gotPastAuthentication, hostileSecurity, logIn } from './hostile-login.ts';

export interface HostileResult {
  /** By API: how many answers had error codes, and all of them 0. */
  readonly successes: ReadonlyMap<string, number>;
  /** Nodes that ended, and what they called an error or a bug. */
  readonly problems: readonly string[];
}

const clients = 12;
const turnsPerRound = 40;
const turnUs = secondsToMicros(0.25);
const mostEventsPerTurn = 200_000;
const patienceUs = secondsToMicros(8);

/** A round is ten virtual seconds, and about 400 requests. */
export async function hostileRun(
  seed: string,
  rounds: number,
  isSecured = false,
): Promise<HostileResult> {
  const random = new SimRandom(seed, '').stream('hostile');
  const cluster = clusterOf(seed, random.int(3) === 0 ? [1, 2] : [1], isSecured);
  await cluster.allBrokersLive();
  const { apiKeys } = await cluster.call(1, apiVersionsApi, 0, {});
  const served = apiKeys.flatMap(({ apiKey }): Api[] => [apiByKey.get(apiKey)!]);
  const successes = new Map<string, number>();
  const breaches = new Set<string>();
  const all = Array.from({ length: clients }, (_, number) => ({
    client: new HostileClient(random, number),
    channels: cluster.brokers.map((id) => cluster.connect(id)),
  }));
  for (let round = 0; round < rounds && cluster.exits.length === 0; round++) {
    const topics = await topicsMadeAgain(cluster);
    for (let turn = 0; turn < turnsPerRound; turn++) {
      const around = { topics, brokers: cluster.brokers, wallMs: cluster.wallMs };
      for (const [number, { client, channels }] of all.entries()) {
        if (channels.some(({ inFlight }) => inFlight > 0)) continue;
        const call = client.next(served, around);
        const { api, version, body } = call;
        const channel = channels[random.int(channels.length)]!;
        if (isSecured) logIn(channel, number, random);
        channel.send(api, version, body, patienceUs, (answer) => {
          if (answer === null) return;
          if (isSecured && gotPastAuthentication(number, call, answer)) {
            breaches.add(`${api.name} was served without authentication`);
          }
          client.hear(call, answer as Record<string, unknown>);
          if (isSuccess(answer)) successes.set(api.name, (successes.get(api.name) ?? 0) + 1);
        });
      }
      await passTurn(cluster);
    }
    if (round % 3 < 2) continue;
    const machine = cluster.machine(cluster.brokers[random.int(cluster.brokers.length)]!);
    machine.crash();
    machine.restart();
    await cluster.allBrokersLive();
  }
  const errors = cluster.warnings.filter((line) => /\bbug\b|halts/.test(line));
  return { successes, problems: [...cluster.exits, ...errors, ...breaches] };
}

async function passTurn({ world }: TestCluster): Promise<void> {
  const most = world.events + mostEventsPerTurn;
  await world.runWhile(() => world.events < most, world.now + turnUs);
  if (world.failure !== null) throw world.failure;
  if (world.events >= most) throw new Error('a node spins, and no time passes');
}

const clusterOf = (seed: string, brokers: readonly number[], isSecured: boolean): TestCluster =>
  new TestCluster({
    seed,
    brokers,
    controllers: [1],
    ...(isSecured && { security: hostileSecurity() }),
    moreLogDirectories: moreLogDirectories(2),
    settings: {
      offsetsTopicNumPartitions: 1,
      offsetsTopicReplicationFactor: brokers.length,
      transactionStateLogNumPartitions: 1,
      transactionStateLogReplicationFactor: brokers.length,
      transactionStateLogMinIsr: 1,
      groupInitialRebalanceDelayMs: 0,
      logRetentionCheckIntervalMs: 3000,
      logCleanerBackoffMs: 3000,
    },
  });

/** Clients delete topics, too. */
async function topicsMadeAgain(cluster: TestCluster): Promise<Surroundings['topics']> {
  const names = fuzzTopics.slice(0, 3);
  for (const [index, name] of names.entries()) {
    const policy = ['delete', 'compact', 'compact,delete'][index]!;
    const configs = { 'cleanup.policy': policy, 'segment.ms': '2000' };
    await cluster.createTopic(name, 2, cluster.brokers.length, configs);
  }
  for (const keyType of [0, 1]) await cluster.call(1, findCoordinatorApi, 2, { key: 'a', keyType });
  const asked = names.map((name) => ({ name }));
  const { topics } = await cluster.call(1, metadataApi, 12, { topics: asked });
  return topics.map(({ name, topicId }) => ({ name: name ?? '', topicId }));
}

/** An answer about nothing has no error either: it does not count. */
function isSuccess(answer: unknown): boolean {
  const codes = codesIn(answer);
  return codes.length > 0 && codes.every((code) => code === 0);
}

function codesIn(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([name, one]) =>
    /errorCode$/i.test(name) ? [one] : codesIn(one),
  );
}
