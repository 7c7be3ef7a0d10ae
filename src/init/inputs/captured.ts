/** Turns the records of `--sample` into a load of any length. */

import { basename } from 'node:path';
import type { Draft } from '../draft.ts';
import type { CapturedRecord } from '../samples/captures.ts';
import { filled, joinedText, leavesOf, markNumber, Slot, written } from '../template.ts';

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

/** The records in turn. Only an id changes, so that a service does not take one for a duplicate. */
export function inTurn(records: readonly CapturedRecord[], series: number): Slot {
  const leaves = records.map(({ value }) => leavesOf(value ?? '') ?? []);
  const all = leaves.flat().map(String);
  const base = markNumber(series, 0);
  const templates = records.map(({ key, value, headers: given }, at) => {
    const headers = Object.keys(given).length > 0 ? given : undefined;
    const [path] =
      leaves[at]!.find(
        (leaf) =>
          /(^|_)(id|uuid)$|I[dD]$/.test(leaf[0].at(-1) ?? '') &&
          all.indexOf(String(leaf)) === all.lastIndexOf(String(leaf)),
      ) ?? [];
    const found =
      path &&
      new RegExp(`(?<="${path.at(-1)!.replace(/\W/g, '\\$&')}"\\s*:\\s*"?)[\\w-]+`).exec(value!);
    if (!found) return { key, headers, value };
    const [old] = found;
    // A UUID or an ObjectId keeps its form, and a number its range.
    const id = joinedText([
      /^([\da-f-]{24,}|\d+)$/i.test(old) ? old.slice(0, -7) : old,
      new Slot(`${base} + n`, (n) => base + n),
    ]);
    const parts = [value!.slice(0, found.index), id, value!.slice(found.index + old.length)];
    return { key: key === old ? id : key, headers, value: joinedText(parts) };
  });
  const lines = templates.map((one) => `        ${written(one)},\n`).join('');
  return new Slot(`[\n${lines}      ][n % ${templates.length}]!`, (n) =>
    filled(templates[n % templates.length], n),
  );
}
