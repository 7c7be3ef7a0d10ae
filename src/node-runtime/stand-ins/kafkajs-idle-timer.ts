/**
 * With no request queued, each connection of kafkajs 2.2.4 sets a timer with a negative delay whose
 * callback only sets it again. That is one event a millisecond, and nine tenths of a trial's events.
 * The edit parks that timer until a request is queued. It still keeps the process alive.
 */
import { createHash } from 'node:crypto';

/** Of `src/network/requestQueue/index.js`. Any other version of the file runs as it is. */
const sha256 = 'b55986089c14f8f7bfc377922e2e65b3e4c1e7c7af2752d3b10a75dfe9e9260c';
const line = 'let scheduleAt = this.throttledUntil - Date.now()';
const parking = `
  if (this.isParked && this.pending.length > 0) {
    clearTimeout(this.throttleCheckTimeoutId);
    this.throttleCheckTimeoutId = null;
  }
  if (!this.throttleCheckTimeoutId) this.isParked = this.pending.length === 0 && scheduleAt <= 0;
  if (this.isParked) scheduleAt = 2147483647;`;

/** Lines keep their numbers. */
export function withoutIdleTimer(code: string): string {
  const applies = code.includes(line) && createHash('sha256').update(code).digest('hex') === sha256;
  return applies ? code.replace(line, `${line};${parking.replaceAll('\n', '')}`) : code;
}
