/** Decides which commands the real server gets. */
import { anyOf } from '../../base/patterns.ts';
import { ServerError } from '../../services/context/real-server.ts';
import { type Document, jsonOf } from './bson.ts';
import { reads, writes } from './protocol.ts';
import { nameOf } from './wire.ts';

const others = anyOf(
  /^(abortTransaction|killCursors|create|drop|dropDatabase|collMod|renameCollection)$/,
  /^((create|drop|list)Indexes|list(Collections|Databases))$/,
);
/** Their responses have sizes and times. */
export const statistics = /^(serverStatus|dbStats|collStats|explain|buildInfo|replSetGetStatus)$/i;

/** The collection that the last stage of a pipeline writes to, if any. */
export function outputOf({ pipeline }: Document): Document | string | undefined {
  const { $out, $merge } = pipeline?.at?.(-1) ?? {};
  return $out ?? $merge?.into ?? $merge;
}

export const streamOptionsOf = ({ pipeline }: Document): Document | undefined =>
  pipeline?.[0]?.$changeStream;

export const isSystemDatabase = (name: string): boolean => /^(admin|config|local)(\.|$)/.test(name);

export function partsOf(namespace: string): [database: string, collection: string] {
  const dot = namespace.indexOf('.');
  return [namespace.slice(0, dot), namespace.slice(dot + 1)];
}

/** The databases or namespaces that a command changes. */
function targetsOf(command: Document): string[] {
  const [name, output] = [nameOf(command), outputOf(command)];
  if (output !== undefined) return [(output as Document).db ?? command.$db];
  if (name === 'renameCollection') return [command.renameCollection, command.to];
  if (name === 'bulkWrite') return command.nsInfo?.map(({ ns }: Document) => ns) ?? [];
  return /^(insert|update|delete|findAndModify|create|drop|collMod)/.test(name)
    ? [command.$db]
    : [];
}

/** Throws a ServerError for what cannot run in lock-step. */
export function checkSupported(command: Document): void {
  const name = nameOf(command);
  const refuse = (what: string): never => {
    throw new ServerError(
      `${what} is not supported in lock-step: run the service and mongod as real processes (ORDEAL_UNSUPPORTED)`,
    );
  };
  if (![reads, writes, others, statistics].some((one) => one.test(name)))
    refuse(`the command ${name}`);
  if (command.tailable && command.$db === 'local') refuse('tailing the oplog');
  // The server would compare or copy its real time.
  const usesTime = /"\$(cluster|wall)Time"|"(cluster|wall)Time":[{"]/;
  if (streamOptionsOf(command) && usesTime.test(jsonOf(command.pipeline)))
    refuse('a change stream whose pipeline reads clusterTime or wallTime');
  const system = targetsOf(command).find(isSystemDatabase);
  if (system !== undefined)
    throw new ServerError(
      `a service writes to the system database ${system}: name another one in its URL (ORDEAL_UNSUPPORTED)`,
    );
}
