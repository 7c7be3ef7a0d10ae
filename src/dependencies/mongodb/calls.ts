/** The commands that a machine has received, for stories and for the check that they work. */

import type { ServiceContext } from '../../services/context.ts';
import type { FailingOperation } from '../../services/dependency.ts';
import type { EventOrigin } from '../../services/effects/effects.ts';
import type { Call } from '../../services/effects/table/call.ts';
import { onlyReads } from '../../services/explore/point.ts';
import type { StoreCommand } from '../sql/events.ts';
import { tellCommand } from '../sql/sql-steps.ts';
import { type Attempt, failingAmong } from '../sql/statements.ts';
import { type Document, jsonOf, without } from './bson.ts';
import { operationOf } from './protocol.ts';
import { errorOf, nameOf } from './wire.ts';

export interface Command extends StoreCommand, Attempt {
  error: string | null;
  /** A fault or a conflict caused its error. */
  isTransient: boolean;
  /** It changed a document, and that was committed. */
  isWrite: boolean;
  doneUs: number;
  transaction?: readonly Command[];
}

const unshown = [
  'lsid',
  'txnNumber',
  'autocommit',
  'startTransaction',
  '$db',
  'ordered',
  '$clusterTime',
  '$readPreference',
  'readConcern',
];

export function commandOf(body: Document, origin: EventOrigin, server: string): Command {
  const [operation, details] = [
    operationOf(body),
    jsonOf(without(body, [nameOf(body), ...unshown])),
  ];
  return {
    is: 'command',
    ...origin,
    server,
    operation,
    text: details === '{}' ? operation : `${operation} ${details}`,
    reply: null,
    error: null,
    isTransient: false,
    isWrite: false,
    doneUs: Infinity,
  };
}

const commandsOn = (context: ServiceContext, server: string): readonly Command[] =>
  (context.dependencies.get(server) as { commands?: Command[] } | undefined)?.commands ?? [];

const isCommit = ({ operation, error, doneUs }: Command): boolean =>
  operation.startsWith('commitTransaction') && error === null && doneUs < Infinity;

function changeOf({ operation, isWrite, error, reply, transaction }: Command): Call['change'] {
  const [verb, collection] = operation.split(' ');
  if (!collection || onlyReads({ effect: 'request', operation })) return undefined;
  const to = `collection ${collection}`;
  if (isWrite) return { to, outcome: 'kept' };
  if (reply === null) return { to, outcome: 'unknown' };
  if (transaction?.some(isCommit) === false) return { to, outcome: 'undone' };
  return { to, outcome: error !== null || verb === 'insert' ? 'rejected' : 'kept' };
}

export const mongodbCalls = (server: string, _: unknown, context: ServiceContext): Call[] =>
  commandsOn(context, server).map((origin) => {
    const { operation, text: request, reply, doneUs, isWrite, error } = origin;
    return {
      origin,
      operation,
      request,
      reply,
      doneUs,
      isWrite,
      change: changeOf(origin),
      isFailed: error !== null || reply === null,
      isUncommitted: origin.transaction?.some(isCommit) === false,
      addsTo: isWrite ? /^insert (.*)/.exec(operation)?.[1] : undefined,
      access: {
        place: operation.split(' ')[1] ?? '',
        values: request.match(/(?<=:")[^"$]+(?=")|(?<="_id":)\d+/g) ?? [],
        snapshotUs: origin.transaction?.[0]?.atUs ?? doneUs,
        visibleUs: origin.transaction?.at(-1)?.doneUs ?? doneUs,
      },
      tell: (story) => tellCommand(story, origin),
    };
  });

export function failingCommands(context: ServiceContext, service: string): FailingOperation[] {
  const all = [...context.dependencies.keys()].flatMap((name) => commandsOn(context, name));
  return failingAmong(
    context,
    service,
    all.filter(({ isTransient, doneUs }) => !isTransient && doneUs < Infinity),
  );
}

/** A response as stories show it. */
export function replyOf(response: Document): string {
  const batch: Document[] | undefined = response.cursor?.firstBatch ?? response.cursor?.nextBatch;
  return errorOf(response) ?? (batch?.map(jsonOf).join('\n') || jsonOf(batch ?? response));
}
