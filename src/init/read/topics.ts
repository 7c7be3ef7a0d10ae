/** The topics that a project's configuration names, for a draft whose services have not run. */

import { readFileSync } from 'node:fs';
import { parseDotenv } from '../../node-runtime/process/env-files.ts';
import type { Project } from './project.ts';
import { attempt } from './repository.ts';

const mostTopics = 20;

export function namedTopics({ services, servers }: Project): string[] {
  const files = services
    .flatMap(({ envFiles }) => envFiles)
    .map((file) => attempt(() => parseDotenv(readFileSync(file, 'utf8'))) ?? {});
  const names = [...files, ...[...services, ...servers].map(({ env }) => env)]
    .flatMap((env) => Object.entries(env))
    .filter(([name]) => /(^|_)TOPICS?(_NAMES?)?$/i.test(name))
    // KAFKA_CREATE_TOPICS lists `name:partitions:replicas`.
    .flatMap(([, value]) => value.split(',').map((one) => one.split(':')[0]!.trim()))
    .filter((name) => /^(?!_|true$|false$|\d+$)\w[\w.-]{0,248}$/.test(name));
  return [...new Set(names)].slice(0, mostTopics);
}
