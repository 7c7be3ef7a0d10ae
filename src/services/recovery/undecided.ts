/**
 * Reports the routes that may not have recovered, as a gap. A client error can be right: a token
 * has expired, or the stock is sold out. A route without further requests may have recovered since.
 * An instance that never shared its route may be a standby.
 */

import type { ServiceContext } from '../context/context.ts';
import { type Lane, type LaneInput, unservedIn } from './lane.ts';

/** Fewer requests can fail in a row by chance. */
const leastInRow = 10;

/** The most rejections with no accepted request between them. */
function mostRejections(inputs: readonly LaneInput[]): number {
  let [inRow, most] = [0, 0];
  for (const { isRejected, served } of inputs) {
    if (served) inRow = isRejected ? inRow + 1 : 0;
    most = Math.max(most, inRow);
  }
  return most;
}

export function noteUndecidedRoutes(context: ServiceContext, routes: readonly Lane[]): void {
  const { disturbances, findings } = context;
  for (const lane of routes) {
    const { name, inputs } = lane;
    const first = inputs.find(({ served }) => served);
    if (first === undefined || first.isRejected) continue;
    const note = (what: string): void =>
      findings.warnings.add('recovery-not-checked', name, `after a fault, ${name} ${what}`);
    const followsFault = (input: LaneInput | undefined): boolean =>
      input !== undefined && disturbances(0, input.atUs).length > 0;
    const rejections = mostRejections(inputs);
    if (rejections >= leastInRow && followsFault(inputs.find(({ isRejected }) => isRejected)))
      note(`rejected ${rejections} requests in a row with a 4xx status`);
    if (!followsFault(inputs.find(({ served }) => !served))) continue;
    for (const [machine, own] of Map.groupBy(inputs, (one) => one.machine)) {
      const failed = unservedIn({ ...lane, inputs: own }).filter(
        ({ atUs }) => disturbances(atUs, atUs).length === 0,
      );
      if (failed.length >= leastInRow)
        note(`failed the last ${failed.length} requests to ${machine}`);
    }
  }
}
