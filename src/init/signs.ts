/** How the servers that Ordeal simulates show in the files of a project. */

import { dependencySigns } from '../dependencies/registry.ts';
import type { Signs } from './read/project.ts';

export const signs: readonly Signs[] = [
  ...dependencySigns.filter(({ isDatabase }) => !isDatabase),
  {
    kind: 'kafka',
    machine: 'kafka',
    port: 9092,
    images:
      /(^|\/)((cp-(enterprise-)?)?kafka(-native|-kraft|-zookeeper|-docker)?|cp-server|confluent-local|redpanda|fast-data-dev)$/,
    clients:
      /\b(spring-|starter-|binder-|stream-|messaging-|confluent[-_]|aio|py)kafka|kafka-(clients|streams|python|go)|(import|from) (kafka|faust|faststream|quixstreams)\b|\/sarama|franz-go|watermill-kafka|\/goka/,
    packages: [
      'kafkajs',
      '@confluentinc/kafka-javascript',
      '@platformatic/kafka',
      '@kafkats/client',
      '@kafkats/flow',
      'node-rdkafka',
      'kafka-node',
    ],
    adapters: ['@nestjs/microservices'],
    variables: /KAFKA|REDPANDA|BROKER|BOOTSTRAP_SERVER|SASL/,
    isCluster: true,
    advertised: /ADVERTISED_LISTENERS$/,
    setting: kafkaSetting,
  },
  // Last, because a name such as KAFKA_DB_TOPIC also matches the variables of a database.
  ...dependencySigns.filter(({ isDatabase }) => isDatabase),
];

/** Services that name a topic by the same variable share it. No two services share a group. */
function kafkaSetting(variable: string, service: string): string | undefined {
  const words = variable
    .toLowerCase()
    .split('_')
    .filter((word) => !/^(kafka|topic|name|id)$/.test(word));
  if (/GROUP_?ID$|(CONSUMER|KAFKA)_GROUP$|^(KAFKA_\w*)?CLIENT_?ID$/.test(variable))
    return [service, ...words].join('-');
  const isTopic =
    /(^|_)TOPIC(_|$)/.test(variable) && !/PARTITION|REPLICA|PREFIX|SUFFIX|AUTO|_MS$/.test(variable);
  return isTopic ? words.join('-') || 'events' : undefined;
}
