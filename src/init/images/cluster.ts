/** The settings and topics of the cluster that takes the place of the project's Kafka. */

import { TopicNames, topicNameProblem } from '../../kafka/controller/topics/topic-names.ts';
import { topicConfigsProblem } from '../../kafka/metadata/topic-configs.ts';
import { mostPartitions, mostTopics } from '../../kafka-suite/config/size.ts';
import type { Fields } from '../read/repository.ts';
import { type Drafting, ofKind } from './drafting.ts';
import { uses } from './queries.ts';
import type { Topic } from './topics.ts';

export interface Cluster {
  readonly settings: Fields;
  /** With `isGuess`, only a variable of a service names the topic. */
  readonly topics: readonly (Topic & { readonly isGuess: boolean })[];
}

export function clusterOf(drafting: Drafting): Cluster {
  const { created, roles, notes } = drafting;
  const brokers = ofKind(drafting, 'kafka');
  const setting = (name: string): string | undefined =>
    brokers.map(({ env }) => env[`KAFKA_CFG_${name}`] ?? env[`KAFKA_${name}`]).find(Boolean);
  addTodos(drafting);
  const given = Number(setting('NUM_PARTITIONS'));
  const partitions = Number.isInteger(given) && given >= 1 && given <= 1_000 ? given : undefined;
  const stated = ofKind(drafting, 'kafka', 'topics').flatMap((one) => {
    const { topics, isComplete } = created.get(one)!;
    if (!isComplete)
      notes.todo(`Not every topic that ${one.name} creates could be read: add the others.`);
    return topics.map((topic) => ({ ...topic, isGuess: false }));
  });
  const ofMachines = [...roles.keys()].flatMap((one) => created.get(one)!.topics);
  const named = [...roles]
    .flatMap(([{ env }, role]) => (role === 'service' ? Object.entries(env) : []))
    .filter(
      ([name]) => /(^|_)TOPICS?(_|$)/i.test(name) && !/PREFIX|SUFFIX|PATTERN|STORAGE/i.test(name),
    )
    .flatMap(([, value]) => value.split(',').map((one) => one.trim()))
    .filter((name) => !/^(_|(true|false|[\d.]+)$)/i.test(name) && topicNameProblem(name) === null)
    .filter((name) => !ofMachines.some((one) => one.name === name))
    .map((name) => ({ name, partitions: undefined, configs: {}, isGuess: true }));
  const topics = new Map<string, Cluster['topics'][number]>();
  let total = 0;
  for (const topic of [...stated, ...named]) {
    const { name } = topic;
    if (topics.has(name)) continue;
    const count = topic.partitions ?? partitions ?? 3;
    if (topics.size >= mostTopics || total + count > mostPartitions)
      notes.todo(
        `Topics are left out: a scenario has at most ${mostTopics}, with ${mostPartitions} partitions.`,
      );
    else if (new TopicNames(topics).collidingWith(name) !== null)
      notes.todo(`The topic ${name} is left out: its name collides with another.`);
    else {
      const configs = Object.entries(topic.configs).filter((config) => {
        const problem = topicConfigsProblem(new Map([config]));
        if (problem !== null) notes.todo(`A setting of the topic ${name} is left out: ${problem}`);
        return problem === null;
      });
      topics.set(name, { ...topic, partitions: count, configs: Object.fromEntries(configs) });
      total += count;
    }
  }
  return {
    settings: {
      'auto.create.topics.enable': !/^false$/i.test(setting('AUTO_CREATE_TOPICS_ENABLE') ?? ''),
      'default.replication.factor': 3,
      'num.partitions': partitions,
    },
    topics: [...topics.values()],
  };
}

function addTodos(drafting: Drafting): void {
  const { roles, notes } = drafting;
  const brokers = ofKind(drafting, 'kafka');
  if (brokers.length === 0)
    notes.todo(
      'No container is Kafka: if a service uses a cluster, add its address to addresses.cluster.',
    );
  for (const { name, env } of brokers)
    if (
      Object.keys(env).some(
        (key) =>
          /LISTENERS$|PROTOCOL_MAP$/.test(key) &&
          /SSL(:\/\/|,|$)/.test(env[key]!.replace(/\b(SASL_)?SSL:\1SSL/g, '')),
      )
    )
      notes.todo(
        `${name} has a TLS listener, and Ordeal's brokers have none: turn TLS off in env.`,
      );
  for (const zookeeper of ofKind(drafting, 'zookeeper')) {
    const users = [...roles.keys()].filter((one) => uses({ ...one, needs: [] }, zookeeper));
    if (users.length > 0)
      notes.todo(
        `The address of ${zookeeper.name} leads to the brokers. Add a server for it if one of these needs ZooKeeper itself: ${users.map(({ name }) => name).join(', ')}.`,
      );
  }
}
