/** Converts a note of the triage store to today's format. Its folder keeps the failure's id. */

import { each, fields, type Json, text } from './json.ts';
import { namesIn, propertyNameOf } from './names.ts';
import { story } from './result.ts';

/**
 * Version 1 added `violated`. In version 2, the shape of a flow's failure has only proven causes.
 * Version 3 added `faultsDigest`, and version 4 `toolchain`. Version 5 added `subjects`. Version 6
 * added `loadDigest` and `gaps`, and has today's names.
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
  // Before version 4, most losses of a real process had no other cause.
  const hasOldShape = version < (/^\S+: dropped$/.test(`${note.shape}`) ? 4 : 2);
  // The digest hashed the old names of faults, so every scenario would seem to have been edited.
  const { faultsDigest: _, ...kept } = note;
  return withNames(hasOldShape ? { ...kept, hasOldShape } : kept);
}
