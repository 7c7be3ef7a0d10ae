/**
 * Verifies an image against a replay of the metadata log. It does not verify how records are
 * applied, apart from settings: the replay uses the image's own code.
 */
import type { Offset } from '../../../base/ids.ts';
import { describeImage } from '../../../kafka/metadata/describe-image.ts';
import { MetadataImage } from '../../../kafka/metadata/image.ts';
import type { MetadataHistory } from '../../model/metadata-history.ts';
import { CommittedValues } from './wrong-setting.ts';

/** What the metadata log says up to an offset, as an image would describe it. */
export interface Replay {
  readonly lines: readonly string[];
  /** Worked out apart, so that no image has to be right about them. */
  readonly values: CommittedValues;
}

/** Null if the history does not reach `upTo`. */
export function replay(history: MetadataHistory, upTo: Offset): Replay | null {
  const records = history.upTo(upTo);
  if (records === null) return null;
  const image = new MetadataImage();
  const values = new CommittedValues();
  for (const { record, offset } of records) {
    image.apply(record, offset);
    values.apply(record);
  }
  const others = describeImage(image).filter((line) => !line.startsWith('config '));
  return { values, lines: [...others, ...values.lines()] };
}

/** The first line that only `own` has and the first that it lacks; null if there is neither. */
export function imageDifference(
  own: readonly string[],
  logged: readonly string[],
): { readonly has: string; readonly lacks: string } | null {
  const has = firstBeyond(own, logged);
  const lacks = firstBeyond(logged, own);
  return has === '' && lacks === '' ? null : { has, lacks };
}

function firstBeyond(lines: readonly string[], others: readonly string[]): string {
  const known = new Set(others);
  return lines.find((line) => !known.has(line)) ?? '';
}
