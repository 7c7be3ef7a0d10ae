/**
 * Converts a "note", the file that describes one known failure in the triage store, to today's
 * format. The failure's id, by which its folder is named, does not change.
 */

import { each, fields, type Json, text } from './json.ts';
import { namesIn, propertyNameOf } from './names.ts';
import { story } from './result.ts';

/**
 * The current format version of a stored failure's note. Version 1 added `violated`. Since version
 * 2, the `shape` (signature) of a flow's failure includes only proven causes. Version 3 added
 * `faultsDigest`, version 4 `toolchain`, and version 5 `subjects`. Version 6 added `loadDigest` and
 * `gaps`, and has today's names of faults and properties.
 */
export const noteVersion = 6;

const withNames = fields({
  property: text(propertyNameOf),
  violated: each(text(propertyNameOf)),
  subjects: each(text(namesIn)),
  story,
});

export function upgradedNote(note: Json, version = 0): unknown {
  if (version === noteVersion || note.is !== 'seen') return note;
  // Whether the failure's signature (`shape`) was computed by older rules. For the cause `dropped`,
  // that holds up to version 3, which gave it to most records lost by a real process.
  const hasOldShape = version < (/^\S+: dropped$/.test(`${note.shape}`) ? 4 : 2);
  // Drop `faultsDigest`. It hashed the old names of faults, so every scenario would seem edited.
  const { faultsDigest: _, ...kept } = note;
  return withNames(hasOldShape ? { ...kept, hasOldShape } : kept);
}
