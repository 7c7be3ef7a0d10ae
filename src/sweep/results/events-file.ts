/**
 * `events.bin` of a kept trial: a line of JSON, and then two bytes of the digest after each event.
 * A sweep runs without a trace, so only this file can show where a replay began to differ.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DigestRecording } from '../../sim/trace.ts';
import { packageVersion } from '../about.ts';

export const eventsName = 'events.bin';
export const eventsVersion = 1;
/** Recording costs eight bytes of memory for each event. */
export const mostKeptEvents = 1 << 22;

/** The folder of a kept trial, and the digest of the run that it should hold. */
export interface KeptEvents {
  readonly folder: string;
  readonly digest: string;
}

const headerOf = (digest: string): Buffer =>
  Buffer.from(
    `${JSON.stringify({ version: eventsVersion, ordealVersion: packageVersion(), digest })}\n`,
  );

export function eventsFile(digest: string, recording: DigestRecording): Uint8Array {
  const whole = recording.toBytes();
  const short = new Uint8Array(2 * Math.min(recording.events, mostKeptEvents));
  for (let at = 0; at < 4 * short.length; at++) short[at >> 2]! ^= whole[at]!;
  return Buffer.concat([headerOf(digest), short]);
}

/** Null if the file is missing, or belongs to another run or release. */
function readEvents({ folder, digest }: KeptEvents): Uint8Array | null {
  try {
    const [bytes, header] = [readFileSync(join(folder, eventsName)), headerOf(digest)];
    return header.equals(bytes.subarray(0, header.length)) ? bytes.subarray(header.length) : null;
  } catch {
    return null;
  }
}

/** Counted from 1. Null if the files do not show it. */
export function firstDifferingEvent(first: KeptEvents, second: KeptEvents): number | null {
  const [one, other] = [readEvents(first), readEvents(second)];
  if (one === null || other === null) return null;
  const [longer, shorter] = one.length > other.length ? [one, other] : [other, one];
  const at = longer.findIndex((byte, index) => byte !== shorter[index]);
  return at < 0 ? null : (at >> 1) + 1;
}
