/** The machines beside Kafka that a service needs, judged by the packages that its files import. */

import { pathToFileURL } from 'node:url';
import type { DependencyMachine } from '../../kafka-suite/dependencies/dependency.ts';
import { postgres } from '../../kafka-suite/dependencies/postgres/postgres.ts';
import { redis } from '../../kafka-suite/dependencies/redis.ts';
import { schemaRegistry } from '../../kafka-suite/dependencies/schema-registry/schema-registry.ts';
import { mapped, packageOf } from '../../node-runtime/deno/resolve.ts';
import { realPath } from '../../node-runtime/loader/package-files.ts';
import { packageAround } from '../../node-runtime/loader/resolve.ts';
import { allImports, userFiles } from '../../node-runtime/runtimes/user-files.ts';

/** Plain data, because it passes from a worker to the command. */
export interface Need {
  readonly machine: string;
  /** The function that declares the machine, and the module that exports it. */
  readonly kind: string;
  readonly module: string;
  /** The package that shows the need. */
  readonly client: string;
  readonly env: Readonly<Record<string, string>>;
  /** What the user has to add to the scenario. */
  readonly todo: string | undefined;
}

interface Known {
  readonly machine: string;
  readonly module: string;
  readonly clients: readonly string[];
  /** Packages with several back ends. They count if package.json lists one of `clients`. */
  readonly adapters?: readonly string[];
  readonly todo?: string;
  declare(sql: string | undefined): DependencyMachine;
}

const known: readonly Known[] = [
  {
    machine: 'cache',
    module: 'ordeal/redis',
    clients: ['ioredis', 'redis', '@redis/client', 'bullmq', '@nestjs/bullmq'],
    declare: () => redis(),
  },
  {
    machine: 'registry',
    module: 'ordeal/schema-registry',
    clients: ['@kafkajs/confluent-schema-registry', '@confluentinc/schemaregistry'],
    todo: 'Declare the schemas that the service expects in `schemas`, and encode the load with them.',
    declare: () => schemaRegistry(),
  },
  {
    machine: 'db',
    module: 'ordeal/postgres',
    clients: ['pg', 'postgres', 'pg-promise', '@prisma/adapter-pg'],
    adapters: ['typeorm', '@nestjs/typeorm', 'drizzle-orm', 'knex', 'sequelize'],
    todo: '`init` creates the tables that the service does not create itself.',
    declare: (sql) => postgres(sql === undefined ? {} : { init: pathToFileURL(sql) }),
  },
];

/** No machine gets the service's `name`. */
export function needsOf(entry: string, name: string, sql?: string): [Need, DependencyMachine][] {
  const imported = new Set(
    userFiles(realPath(entry)).flatMap((file) =>
      allImports(file).map((one) => packageOf(mapped(one, file))),
    ),
  );
  const { dependencies = {} } = (packageAround(entry) ?? {}) as { dependencies?: object };
  return known.flatMap(({ machine: usual, module, clients, adapters = [], todo, declare }) => {
    const isListed = clients.some((one) => Object.hasOwn(dependencies, one));
    const client = [...clients, ...(isListed ? adapters : [])].find((one) => imported.has(one));
    if (client === undefined) return [];
    const machine = usual === name ? `${usual}-server` : usual;
    const { dependency } = declare(sql);
    const need = {
      machine,
      kind: dependency.kind,
      module,
      client,
      env: dependency.env(machine),
      todo,
    };
    return [[need, { dependency }]];
  });
}
