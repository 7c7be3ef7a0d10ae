import type { Micros, WallMs } from './ids.ts';

/** Units in which ports speak are microseconds; Kafka's settings are milliseconds. */
export const microsPerMs = 1000;
export const microsPerSecond = 1_000_000;

export const msToMicros = (ms: number): Micros => ms * microsPerMs;
export const secondsToMicros = (seconds: number): Micros => seconds * microsPerSecond;
export const minutesToMs = (minutes: number): number => minutes * 60_000;
export const microsToMs = (micros: Micros): number => Math.floor(micros / microsPerMs);

/** In the year 10889: far enough from the end of the safe integers to count from. */
const never: WallMs = 0xffff_ffff_ffff;

/** A time that is written down, where a peer or a setting says how long: "for ever", maybe. */
export const wallMsAfter = (nowMs: WallMs, ms: number): WallMs => Math.min(nowMs + ms, never);
