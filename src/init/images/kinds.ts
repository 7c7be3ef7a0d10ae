/** What a container is, by its image and its settings. */

import { anyOf } from '../../base/patterns.ts';
import { dependencySigns } from '../../dependencies/registry.ts';
import type { DependencySigns } from '../../services/signs.ts';
import { signs } from '../signs.ts';
import type { Container } from './container.ts';

/** Ordeal takes the place of the first three. `topics` is a job with Kafka's own tools. */
export type Kind = 'kafka' | 'zookeeper' | 'registry' | 'topics' | 'console' | 'other';

const imagesOf = (kind: string): RegExp => signs.find((one) => one.kind === kind)!.images;

const consoles = anyOf(
  /[-_/](ui|gui|cli|console|dashboards?)$|sql-client/,
  /kafdrop|akhq|kowl|kouncil|cmak|kafka-manager|kpow|control-center|conduktor-platform|zoonavigator/,
  /pgadmin|adminer|pgweb|phpmyadmin|mongo-express|redis-?(commander|insight)|cloudbeaver|portainer/,
  /(^|[-/])(grafana|kibana|prometheus|alertmanager|cadvisor|dozzle|zipkin(-slim)?|jaeger)$/,
  /jaegertracing\/|^grafana\/(loki|tempo|promtail)|^prom\/|(kafka|jmx|node|redis)[\w-]*exporter$/,
);
const startsBroker = /server-start|\bstart\b|docker\/run\b|\/run\.sh|_run\.sh/;
const ofBroker = /^KAFKA_(CFG_)?(ADVERTISED_(LISTENERS|HOST_NAME)|PROCESS_ROLES)$/;
const clients = /kafkacat$|kcat$/;

export const hasImage = ({ imageNames }: Container, pattern: RegExp): boolean =>
  imageNames.some((name) => pattern.test(name));

/** `createsTopics` says whether its command or a script of it does. */
export function kindOf(container: Container, createsTopics: boolean): Kind {
  const { env, words } = container;
  const command = words.join(' ');
  if (hasImage(container, /zookeeper$/) || command.includes('zookeeper-server-start'))
    if (!hasImage(container, /kafka-zookeeper$/)) return 'zookeeper';
  if (Object.keys(env).some((name) => ofBroker.test(name))) return 'kafka';
  const hasTools = hasImage(container, imagesOf('kafka'));
  if (
    hasTools &&
    (command === '' || startsBroker.test(command)) &&
    !/connect[-_]|mirror.maker/.test(command)
  )
    return 'kafka';
  if (createsTopics && (hasTools || hasImage(container, clients) || isJob(container)))
    return 'topics';
  if (hasImage(container, imagesOf('schemaRegistry')) && !isJob(container)) return 'registry';
  // A team's own front end is built here, and stays.
  return consoles.test(container.imageNames[0]!) ? 'console' : 'other';
}

/** Whether it looks like a container that runs once. */
export const isJob = ({ name, service }: Container): boolean =>
  /(^|[-_.])(init|set-?up|create|topics?|migrat\w*|seed\w*|flyway|liquibase)([-_.]|$)/i.test(
    name,
  ) &&
  !service.ports?.length &&
  !/^(always|unless-stopped)$/.test(service.restart ?? '');

/** An image of another name counts if it has the port and a variable of the database. */
export function databaseOf(container: Container): DependencySigns | undefined {
  const { ports, env, words, settings } = container;
  const names = [...Object.keys({ ...settings?.env, ...env }), (words[0] ?? '').toUpperCase()];
  const databases = dependencySigns.filter(({ serverOf }) => serverOf !== undefined);
  return (
    databases.find(({ images }) => hasImage(container, images)) ??
    databases.find(
      ({ port, variables }) =>
        ports.includes(port) &&
        names.some((name) => variables?.test(name) && !/HOST$|UR[LI]$/.test(name)) &&
        container.needs.length === 0,
    )
  );
}
