/** Turns the records of `--sample` into a load of any length. */

import { basename } from '../../base/paths.ts';
import type { Draft } from '../draft.ts';
import type { CapturedRecord, Content } from '../samples/captures.ts';
import { filled, joinedText, leavesOf, markNumber, quoted, Slot, written } from '../template.ts';

const mostRecords = 20;

export const isNamedAfter = (file: string, name: string): boolean =>
  [basename(file), basename(file).replace(/\.\w+$/, '')].includes(name);

/** A record without a topic is for the one that names its file, or else for the only input. */
export function capturedFor(draft: Draft, topic: string, isOnly: boolean): CapturedRecord[] {
  const found = draft.captures.flatMap(({ file, records }) => {
    const isOfHost = /\..*\./.test(basename(file));
    const fits = isNamedAfter(file, topic) || (isOnly && !isOfHost);
    const topics = new Set(records.map((one) => one.topic));
    const own = records.filter((one) => one.topic === topic || (fits && topics.size === 1));
    if (own.length > 0) draft.usedFiles.push(file);
    return own;
  });
  return found.slice(0, mostRecords);
}

const idName = /(^|[_.-])(id|uuid)$|I[dD]$/;
const uuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/i;
/** The digits of a `markNumber`. A shorter id can be part of another value by chance. */
const digits = 7;

const textOf = (part: Content): string => (typeof part === 'string' ? part : (part?.latin1 ?? ''));

/** What may identify a record, the likeliest first. `field` is the pattern of a JSON field's start. */
function idsOf({ key, value, headers }: CapturedRecord): { id: string; field?: string }[] {
  const inJson = (leavesOf(textOf(value)) ?? []).flatMap(([path]) => {
    const field = `"${path.at(-1)?.replace(/\W/g, '\\$&')}"\\s*:\\s*"?`;
    const id =
      idName.test(path.at(-1) ?? '') && new RegExp(`${field}([\\w-]+)`).exec(textOf(value));
    return id ? { id: id[1]!, field } : [];
  });
  const others = [
    ...Object.entries(headers).flatMap(([name, one]) => (idName.test(name) ? [one] : [])),
    uuid.exec(textOf(value))?.[0],
    key,
  ];
  return [
    ...inJson,
    ...others.flatMap((id) => (typeof id === 'string' && /^[\w-]+$/.test(id) ? { id } : [])),
  ];
}

/**
 * The records in turn. Only an id changes, wherever it occurs, so that a service does not take one
 * for a duplicate. With `hasSchema`, a JSON value is parsed, so that the schema encodes it.
 */
export function inTurn(
  records: readonly CapturedRecord[],
  series: number,
  hasSchema = false,
): Slot {
  const ids = records.map(idsOf);
  const base = markNumber(series, 0);
  const templates = records.map(({ key, value, headers }, at) => {
    const elsewhere = ids.toSpliced(at, 1).flat();
    const { id: old, field } = ids[at]!.find(
      (own) => !elsewhere.some((one) => one.id === own.id && one.field === own.field),
    ) ?? { id: '' };
    const isLong = old.length >= digits;
    // A UUID or an ObjectId keeps its form, a number its range, and an id among bytes its length.
    const keepsLength = /^([\da-f-]{24,}|\d+)$/i.test(old) || (isLong && typeof value !== 'string');
    const id = joinedText([
      keepsLength ? old.slice(0, -digits) : old,
      new Slot(`${base} + n`, (n) => base + n),
    ]);
    const places = isLong ? `\\b${old}\\b` : `^${old}$${field ? `|(?<=${field})${old}\\b` : ''}`;
    const numbered = (part: Content): unknown => {
      if (part === null) return null;
      if (typeof part !== 'string')
        return bytesOf(isLong && keepsLength ? part.latin1.split(old) : [part.latin1], id);
      const pieces = old ? part.split(new RegExp(places)) : [part];
      return joinedText(pieces.flatMap((one) => [id, one]).slice(1));
    };
    const [entries, text] = [Object.entries(headers), numbered(value)];
    const parsed = new Slot(`JSON.parse(${written(text)})`, (n) => JSON.parse(filled(text, n)));
    return {
      key: numbered(key),
      headers:
        entries[0] && Object.fromEntries(entries.map(([name, one]) => [name, numbered(one)])),
      value: hasSchema && typeof value === 'string' ? parsed : text,
    };
  });
  const lines = templates.map((one) => `        ${written(one)},\n`).join('');
  return new Slot(`[\n${lines}      ][n % ${templates.length}]!`, (n) =>
    filled(templates[n % templates.length], n),
  );
}

function bytesOf(pieces: readonly string[], between: string | Slot): Slot {
  const hex = (one: string): string => `\\x${one.charCodeAt(0).toString(16)}`;
  const texts = pieces.map((one) => quoted(one).replace(/[\x7f-\xff]/g, hex));
  const text = texts.length === 1 ? texts[0] : `[${texts.join(', ')}].join(${written(between)})`;
  return new Slot(`Buffer.from(${text}, 'latin1')`, (n) =>
    Buffer.from(pieces.join(filled(between, n)), 'latin1'),
  );
}
