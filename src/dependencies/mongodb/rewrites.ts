/**
 * Takes the server's clock and chance out of a command. A rewrite must have the result of the
 * original. Where that is not certain, the command stays as it is, and the trial gets a warning.
 */
import type { ObjectId } from 'bson';
import { type Document, isDocument, jsonOf, without } from './bson.ts';
import { nameOf } from './wire.ts';

export interface Surroundings {
  readonly now: Date;
  newId(): ObjectId;
  onChance(what: string): void;
  /** The server may create a document with these fields in any order. */
  onUnordered(namespace: string, fields: readonly string[]): void;
  /** Whether a change stream could see this replace a document. */
  showsReplacement(namespace: string, filter: Document): boolean;
}

/** With one member and one request at a time, these change nothing but the real time taken. */
const ignored = ['$clusterTime', '$readPreference', 'readConcern', 'writeConcern', 'maxTimeMS'];

export function rewritten(given: Document, around: Surroundings): Document {
  const name = nameOf(given);
  const command = without(given, ignored);
  const { level, atClusterTime } = given.readConcern ?? {};
  if (level === 'snapshot' && !given.txnNumber) command.readConcern = { level, atClusterTime };
  const withId = (one: Document): Document =>
    '_id' in one ? one : { _id: around.newId(), ...one };
  if (name === 'insert') return { ...command, documents: command.documents?.map(withId) };
  if (name === 'create' || name === 'collMod') {
    if (jsonOf(command).includes('"$$NOW"')) around.onChance('$$NOW in a view or a validator');
    return command;
  }
  // The server has no `$$NOW` in these.
  if (name === 'count' || name === 'distinct') return command;
  const namespace = `${command.$db}.${Object.values(command)[0]}`;
  const timed = withNow(command, 'command', around) as Document;
  for (const one of timed.updates ?? [])
    one.u = rewrittenUpdate({ ...one, namespace, filter: one.q, update: one.u }, around);
  if (name === 'findAndModify')
    timed.update &&= rewrittenUpdate({ ...timed, namespace, filter: timed.query }, around);
  for (const one of timed.ops ?? []) {
    const statement = { ...one, namespace: timed.nsInfo?.[one.update]?.ns, update: one.updateMods };
    one.document &&= withId(one.document);
    one.updateMods &&= rewrittenUpdate(statement, around);
  }
  return timed;
}

/** What a value is written in. Only in an expression is `'$$NOW'` more than a string. */
type Language = 'command' | 'filter' | 'expression' | 'data';

function languageOf(name: string, value: unknown, outer: Language): Language {
  if (outer === 'filter') {
    if (name === '$expr') return 'expression';
    return /^\$(and|or|nor)$/.test(name) ? outer : 'data';
  }
  if (outer === 'expression') {
    if (name === '$literal') return 'data';
    return /^(\$match|\$elemMatch|restrictSearchWithMatch)$/.test(name) ? 'filter' : outer;
  }
  if (/^(updates|deletes|ops|explain)$/.test(name)) return outer;
  if (/^(filter|query|q)$/.test(name)) return 'filter';
  const isPipeline = /^(pipeline|u|update|updateMods)$/.test(name) && Array.isArray(value);
  return isPipeline || /^(projection|fields|let)$/.test(name) ? 'expression' : 'data';
}

/** Copies everything but data. */
function withNow(value: unknown, language: Language, around: Surroundings): unknown {
  if (language === 'data') return value;
  if (value === '$$NOW' && language === 'expression') return around.now;
  if (value === '$$CLUSTER_TIME') around.onChance(value);
  if (Array.isArray(value)) return value.map((one) => withNow(one, language, around));
  if (!isDocument(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, one]) => {
      if (/^\$(rand|sample|sampleRate)$/.test(name)) around.onChance(name);
      return [name, withNow(one, languageOf(name, one, language), around)];
    }),
  );
}

/** The paths that a filter, or the operators of an update, name at their top level. */
const pathsOf = (value: unknown): string[] =>
  [value]
    .flat()
    .filter(isDocument)
    .flatMap((one) => Object.entries(one))
    .flatMap(([name, one]) => (name.startsWith('$') ? pathsOf(one) : name));

const isId = (path: string): boolean => /^_id(\.|$)/.test(path);

function rewrittenUpdate(statement: Document, around: Surroundings): unknown {
  const { namespace, filter = {}, update, upsert, multi } = statement;
  const paths = pathsOf(filter);
  const needsId = upsert && !paths.some(isId) && !pathsOf(update).some(isId);
  const keptId = (): Document => ({
    _id: { $cond: [{ $eq: [{ $type: '$_id' }, 'missing'] }, around.newId(), '$_id'] },
  });
  const hasOperators = isDocument(update) && nameOf(update).startsWith('$');
  if (upsert && (hasOperators || Array.isArray(update))) noteOrder(namespace, paths, around);
  if (Array.isArray(update))
    return needsId && update.every(keepsId) ? [...update, { $set: keptId() }] : update;
  if (!isDocument(update)) return update;
  if (hasOperators) {
    const timed = withCurrentDate(update, around);
    const { $setOnInsert = {}, $rename = {} } = timed;
    return needsId && isDocument($setOnInsert) && !jsonOf($rename).includes('"_id')
      ? { ...timed, $setOnInsert: { _id: around.newId(), ...$setOnInsert } }
      : timed;
  }
  // Unlike a replacement, a pipeline starts from the fields of the filter, which must not collide.
  const collides = paths.some((a, at) =>
    paths.some((b, other) => at !== other && `${a}.`.startsWith(`${b}.`)),
  );
  const isPlain = !/"\$(all|expr)"/.test(jsonOf(filter)) && !/"\$\w+":/.test(jsonOf(update));
  return needsId && isPlain && !multi && !collides && !around.showsReplacement(namespace, filter)
    ? [{ $replaceWith: { $mergeObjects: [keptId(), { $literal: update }] } }]
    : update;
}

/** An upsert copies the fields of its filter from a hash table. */
function noteOrder(namespace: string, paths: readonly string[], around: Surroundings): void {
  const heads = [...new Set(paths)].map((path) => path.split('.')[0]!);
  if (new Set(heads).size < heads.length)
    around.onChance('the order of nested fields in an upsert');
  const fields = [...new Set(heads)].filter((name) => name !== '_id');
  if (fields.length > 1) around.onUnordered(namespace, fields);
}

/** For a stage that has no field `_id`. */
function keepsId(stage: Document): boolean {
  const root = stage?.$replaceWith ?? stage?.$replaceRoot?.newRoot;
  if (root !== undefined) return [root.$mergeObjects].flat().includes('$$ROOT');
  return ![stage?.$unset].flat().includes('_id');
}

function withCurrentDate(update: Document, around: Surroundings): Document {
  const { $currentDate, $set = {} } = update;
  if (!isDocument($currentDate) || !isDocument($set)) return update;
  const dates = Object.keys($currentDate).filter(
    (path) =>
      !(path in $set) && /^(true|false|{"\$type":"date"})$/.test(jsonOf($currentDate[path])),
  );
  const rest = without($currentDate, dates);
  if (jsonOf(rest).includes('"timestamp"}')) around.onChance('$currentDate as a timestamp');
  if (dates.length === 0) return update;
  return {
    ...without(update, ['$currentDate']),
    ...(Object.keys(rest).length > 0 && { $currentDate: rest }),
    $set: { ...$set, ...Object.fromEntries(dates.map((path) => [path, around.now])) },
  };
}
