/** Decides which commands the real server gets, and takes its clock and chance out of them. */
import type { ObjectId } from 'bson';
import { anyOf } from '../../base/patterns.ts';
import { ServerError } from '../../services/lock-step/real-server.ts';
import { reads, writes } from './protocol.ts';
import { type Document, nameOf, without } from './wire.ts';

const others = anyOf(
  /^(abortTransaction|killCursors|create|drop|dropDatabase|collMod|renameCollection)$/,
  /^((create|drop|list)Indexes|list(Collections|Databases))$/,
);
/** Their responses have sizes and times. */
export const statistics = /^(serverStatus|dbStats|collStats|explain|buildInfo|replSetGetStatus)$/i;

/** With one member and one request at a time, concerns change nothing but the real time taken. */
const ignored = ['$clusterTime', '$readPreference', 'readConcern', 'writeConcern', 'maxTimeMS'];

export interface Surroundings {
  readonly now: Date;
  newId(): ObjectId;
  onChance(operator: string): void;
}

/** Throws a ServerError for what cannot run in lock-step. */
export function prepared(given: Document, around: Surroundings): Document {
  const name = nameOf(given);
  const refuse = (what: string): never => {
    throw new ServerError(
      `${what} is not supported in lock-step: run the service and mongod as real processes (ORDEAL_UNSUPPORTED)`,
    );
  };
  if (![reads, writes, others, statistics].some((one) => one.test(name)))
    refuse(`the command ${name}`);
  if (given.pipeline?.[0]?.$changeStream) refuse('a change stream');
  if (given.tailable) refuse('a tailable cursor');
  if (
    /^(admin|config|local)$/.test(given.$db) &&
    /^(insert|update|delete|findAndModify|create|drop)/.test(name)
  )
    throw new ServerError(
      `a service writes to the system database ${given.$db}: name another one in its URL (ORDEAL_UNSUPPORTED)`,
    );
  const command = without(given, ignored);
  if (name === 'insert')
    return {
      ...command,
      documents: command.documents?.map((one: Document) =>
        '_id' in one ? one : { _id: around.newId(), ...one },
      ),
    };
  const timed = withNow(command, around) as Document;
  if (name === 'update')
    for (const one of timed.updates ?? []) one.u = preparedUpdate(one.q, one.u, one.upsert, around);
  if (name === 'findAndModify' && timed.update)
    timed.update = preparedUpdate(timed.query, timed.update, timed.upsert, around);
  return timed;
}

/** A deep copy. */
function withNow(value: unknown, around: Surroundings): unknown {
  if (value === '$$NOW') return around.now;
  if (Array.isArray(value)) return value.map((one) => withNow(one, around));
  if (
    typeof value !== 'object' ||
    value === null ||
    Object.getPrototypeOf(value) !== Object.prototype
  )
    return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, one]) => {
      if (/^\$(rand|sample|sampleRate)$/.test(name)) around.onChance(name);
      return [name, withNow(one, around)];
    }),
  );
}

const namesId = (filter: Document = {}): boolean =>
  '_id' in filter || (filter.$and ?? []).some(namesId);

function preparedUpdate(
  filter: Document,
  update: Document,
  isUpsert: boolean,
  around: Surroundings,
): Document {
  const id = isUpsert && !namesId(filter) ? around.newId() : null;
  const keptId = { _id: { $ifNull: ['$_id', id] } };
  if (Array.isArray(update)) return id ? [...update, { $set: keptId }] : update;
  if (!nameOf(update).startsWith('$'))
    return id && !('_id' in update)
      ? [{ $replaceWith: { $mergeObjects: [keptId, { $literal: update }] } }]
      : update;
  const { $currentDate = {}, ...rest } = update;
  for (const [field, type] of Object.entries<Document>($currentDate)) {
    if (type.$type !== 'timestamp') rest.$set = { ...rest.$set, [field]: around.now };
    else {
      around.onChance('$currentDate as a timestamp');
      rest.$currentDate = { ...rest.$currentDate, [field]: type };
    }
  }
  if (id && !namesId({ ...rest.$set, ...rest.$setOnInsert }))
    rest.$setOnInsert = { _id: id, ...rest.$setOnInsert };
  return rest;
}
