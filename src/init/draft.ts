/** A scenario that `init` is writing. It is plain data, because it passes between processes. */

import { isReservedName } from '../services/context/machines.ts';
import { addressName, addressSchema, parseAddress } from '../services/observed/router.ts';
import type { Obstacle, Project, ProjectServer, ProjectService } from './read/project.ts';
import type { Capture } from './samples/captures.ts';
import type { SchemaFile } from './samples/schema-files.ts';

export interface DraftService extends ProjectService {
  isSetup: boolean;
  /** Why it cannot run. */
  problem?: string;
  /** The variables that it read, and that have no value. Set with `problem`. */
  unset?: string[];
  /** What to do about `problem`, if there is more to say than to fix it. */
  remedy?: string;
  isOptional?: boolean;
  /** False while a real process runs with its own settings alone. */
  defaultEnv?: false;
  mayIdle?: boolean;
  startUpMs?: number;
  /** The ports on which it listened after its start. */
  ports?: number[];
}

export interface DraftServer extends Pick<ProjectServer, 'kind' | 'name'> {
  migrations: ProjectServer['migrations'];
  /** The database names in use. With more than one, each has its own tables. */
  databases: string[];
}

export interface DraftLoad {
  readonly kind: 'http' | 'topic';
  /** The URL or the topic. */
  readonly target: string;
  readonly method?: string;
  /** The source of the object that `request` or `record` returns. */
  readonly source: string;
  readonly needsSetUp: boolean;
  /** It comes from `--sample`, so it is no guess. */
  readonly isCaptured?: boolean;
  readonly perSecond: number;
  /** What the user must check or fill in. */
  readonly todo: string | null;
}

/** `from` and `to` are source text. */
export interface DraftFlow {
  readonly name: string;
  /** The topic, or the method and the URL. */
  readonly input: string;
  readonly from: string;
  readonly to: string;
  readonly id: string;
  readonly isOrdered: boolean;
  readonly isShared: boolean;
  /** Null if the input is a request. */
  readonly consumer: { readonly service: string; readonly topic: string } | null;
  /** A guess is only a name in the service's code or variables. */
  deadLetter?: { readonly topic: string; readonly isGuess: boolean; readonly malformedTo?: string };
}

export interface DraftTopic {
  readonly name: string;
  /** Null if the project does not say. */
  partitions: number | null;
  replicationFactor?: number;
  createdByService?: true;
}

export interface DraftStub {
  readonly url: string;
  readonly status: number;
  body: unknown;
  readonly guessed?: true;
}

export interface Draft {
  readonly project: Project;
  readonly services: DraftService[];
  readonly servers: DraftServer[];
  /** As in a scenario. */
  readonly addresses: Record<string, string[]>;
  readonly stubs: DraftStub[];
  /** Whether a stub gets the fields that a service reads. Set when `{}` was not enough. */
  learnsResponses?: boolean;
  readonly captures: readonly Capture[];
  readonly schemas: readonly SchemaFile[];
  /** The files of `captures` of which something was used. */
  readonly usedFiles: string[];
  readonly createsTopics: boolean;
  readonly topics: DraftTopic[];
  reads: string[];
  writes: string[];
  shareGroups?: string[];
  /** The statements of the set-up step. */
  setUp: string[];
  loads: DraftLoad[];
  /** Guesses that a service failed on. They would fail every run, so they are not sent. */
  failedLoads: DraftLoad[];
  flows: DraftFlow[];
  /** The topics and URLs that get a `handled` check, each with where it is known to write. */
  handled: Record<string, readonly string[]>;
  /** Why a route or topic would not be checked. It never quotes a service. */
  reasons: Record<string, string>;
  readonly obstacles: Obstacle[];
  /** A service needs something that the scenario lacks, so no run can pass. */
  isBlocked?: boolean;
}

/** A program that cannot run does not keep the others from being checked. */
export const isLeftOut = ({ reads, writes, services }: Draft, { problem }: DraftService): boolean =>
  problem !== undefined &&
  reads.length + writes.length > 0 &&
  services.some((one) => one.problem === undefined && !one.isSetup);

/** A name that a scenario and a machine can have. */
export function usableName(wanted: string): string {
  const name = wanted.slice(0, 32);
  const isTaken =
    [name, `${name}1`].some(isReservedName) || /^(latest|load|cluster|operator)$/.test(name);
  return isTaken ? `${name}-service` : name;
}

export function draftOf(
  project: Project,
  captures: readonly Capture[] = [],
  schemas: readonly SchemaFile[] = [],
): Draft {
  const brokers = project.servers.find(({ kind }) => kind === 'kafka');
  const isUsed = ({ kind }: ProjectServer): boolean =>
    kind !== 'kafka' && project.services.some(({ uses }) => uses?.includes(kind));
  const servers = project.servers.filter(isUsed);
  const draft: Draft = {
    project,
    services: project.services.map((one) => ({ ...one, name: usableName(one.name) })),
    servers: servers.map(({ kind, name, migrations }) => ({
      kind,
      name: usableName(name),
      migrations,
      databases: [...new Set(migrations.flatMap(({ database }) => database ?? []))],
    })),
    addresses: {},
    stubs: [],
    captures,
    schemas,
    usedFiles: [],
    handled: {},
    reasons: {},
    createsTopics: !Object.entries(brokers?.env ?? {}).some(
      ([name, value]) => name.endsWith('AUTO_CREATE_TOPICS_ENABLE') && /^false$/i.test(value),
    ),
    topics: schemas.map(({ topic: name }) => ({ name, partitions: null })),
    reads: [],
    writes: [],
    setUp: [],
    loads: [],
    failedLoads: [],
    flows: [],
    obstacles: [...project.obstacles],
  };
  for (const address of brokers?.addresses ?? []) addAddress(draft, 'cluster', address);
  for (const { name, addresses } of servers)
    for (const address of addresses) addAddress(draft, usableName(name), address);
  return draft;
}

/** The first machine that claims an address keeps it. */
export function addAddress({ addresses }: Draft, key: string, given: string): void {
  const address = addressName(parseAddress(given));
  const isKnown = address === key || Object.values(addresses).flat().includes(address);
  if (!isKnown && addressSchema.safeParse(address).success)
    addresses[key] = [...(addresses[key] ?? []), address];
}

export function addObstacle(
  draft: Draft,
  service: string | null,
  problem: string,
  remedy: string,
): void {
  if (!draft.obstacles.some((one) => one.problem === problem && one.service === service))
    draft.obstacles.push({ service, problem, remedy });
}

/** The options of a database's machine. `file` converts a path. */
export function databaseOptions<File>(
  { migrations, databases }: DraftServer,
  file: (path: string) => File,
): { init?: File[]; databases?: Record<string, { init?: File[] }> } {
  const initOf = (all: DraftServer['migrations']): { init?: File[] } =>
    all.length === 0 ? {} : { init: all.map(({ path }) => file(path)) };
  if (databases.length < 2) return initOf(migrations);
  // A file that names no database may be for any of them.
  const each = databases.map((name) => [
    name,
    initOf(migrations.filter(({ database }) => (database ?? name) === name)),
  ]);
  return { databases: Object.fromEntries(each) };
}
