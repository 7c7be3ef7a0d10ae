import seedrandom from 'seedrandom';
import { expect, it } from 'vitest';
import type { NodeId } from '../../../src/base/ids.ts';
import type { NodeRules } from '../../../src/kafka/broker/node-rules.ts';
import { type GroupRules, kafkaGroupRules } from '../../../src/kafka/group/rules.ts';
import { type KafkaPoint, kafkaPoints } from '../../../src/kafka/points.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { GroupCluster } from './cluster.ts';

const points = (Object.keys(kafkaPoints) as KafkaPoint[]).map((name) => ({
  name,
  perMille: 100,
  minUs: 0,
  maxUs: 400_000,
}));
const groups = ['a', 'b', 'c'];

/**
 * What is known of a group's one offset: nothing below `least` may be told, nothing above `most`.
 */
interface Known {
  least: number;
  most: number;
}

/**
 * Commits rising numbers while brokers are killed, stopped, cut off and come back. What was
 * acknowledged is told by every later answer of a coordinator, whatever became of the one before.
 */
class Ordeal {
  readonly #cluster: GroupCluster;
  readonly #random: () => number;
  readonly #known = new Map<string, Known>();
  #down: NodeId | null = null;
  #isCut = false;
  acknowledged = 0;

  constructor(cluster: GroupCluster, seed: string) {
    this.#cluster = cluster;
    this.#random = seedrandom(seed);
    for (const group of groups) this.#known.set(group, { least: -1, most: -1 });
  }

  async run(steps: number): Promise<void> {
    for (let step = 0; step < steps; step++) {
      await this.#inject();
      for (const group of groups) await this.#use(group);
      await this.#cluster.run(this.#random() * 6);
    }
    await this.#heal();
    await this.#cluster.run(30);
    for (const group of groups) {
      const told = await this.#cluster.committed(group, 0);
      this.#checks(group, told);
      expect(await this.#cluster.commit(group, 0, told + 1)).toBe(0);
    }
  }

  async #inject(): Promise<void> {
    if (this.#down !== null) {
      if (this.#random() < 0.6) await this.#heal();
      return;
    }
    const id = 1 + Math.floor(this.#random() * 3);
    const kind = this.#random();
    this.#down = id;
    if (kind < 0.35) this.#cluster.machine(id).crash();
    else if (kind < 0.6) this.#cluster.machine(id).stop();
    else this.#cut(id, true);
  }

  async #heal(): Promise<void> {
    const id = this.#down;
    if (id === null) return;
    if (this.#isCut) {
      this.#cut(id, false);
      // Until it has heard who leads now it tells what it knows, as in Kafka: no lease forbids it.
      await this.#cluster.run(5);
    } else {
      await this.#cluster.until('an end', () => this.#cluster.machine(id).state !== 'running');
      this.#cluster.start(id);
    }
    this.#down = null;
  }

  #cut(id: NodeId, isBlocked: boolean): void {
    this.#isCut = isBlocked;
    this.#cluster.isolate(id, isBlocked);
  }

  async #use(group: string): Promise<void> {
    const known = this.#known.get(group)!;
    const asker = this.#cluster.brokers.find((id) => id !== this.#down) ?? 1;
    const { errorCode: code, nodeId } = await this.#cluster.findCoordinator(group, asker);
    if (code !== errorCode.none) return;
    // One that is cut off does not know yet what others acknowledge.
    if (nodeId !== this.#down) {
      const told = await this.#cluster.fetchAt(nodeId, group, 0);
      if (typeof told === 'number') this.#checks(group, told);
    }
    known.most += 1;
    const offset = known.most;
    if ((await this.#cluster.commitAt(nodeId, group, 0, offset)) !== errorCode.none) return;
    known.least = offset;
    this.acknowledged += 1;
  }

  #checks(group: string, told: number): void {
    const { least, most } = this.#known.get(group)!;
    expect(told, `${group}: acknowledged ${least}, tried ${most}`).toBeGreaterThanOrEqual(least);
    expect(told).toBeLessThanOrEqual(most);
  }
}

async function ordeal(seed: number, rules: Partial<NodeRules> = {}) {
  const cluster = await GroupCluster.started({
    seed: `chaos ${seed}`,
    controllers: [4],
    points,
    rules,
    settings: { leaderImbalanceCheckIntervalSeconds: 5 },
  });
  const affected = new Ordeal(cluster, `ordeal ${seed}`);
  await affected.run(25);
  return { acknowledged: affected.acknowledged, observations: cluster.observations };
}

it.each([1, 2, 3, 4])('no acknowledged commit is lost or goes back, seed %i', async (seed) => {
  const { acknowledged } = await ordeal(seed);
  expect(acknowledged).toBeGreaterThan(20);
});

it('the same happens for the same seed', async () => {
  const [one, two] = [await ordeal(5), await ordeal(5)];
  expect(JSON.stringify(one.observations)).toBe(JSON.stringify(two.observations));
  expect(one.observations.some(({ kind }) => kind === 'groups-unloaded')).toBe(true);
});

it('some are where loading ends at the high watermark', async () => {
  const group: GroupRules = { ...kafkaGroupRules, loadEnd: (log) => log.highWatermark };
  let losses = 0;
  for (let seed = 1; losses === 0 && seed <= 10; seed++) {
    await ordeal(seed, { group }).catch((error: Error) => {
      expect(error.message).toContain('acknowledged');
      losses += 1;
    });
  }
  expect(losses).toBe(1);
});
