/** A stream of inputs that a service must keep serving: a route, or one partition of a flow. */

import type { Micros } from '../../base/ids.ts';
import type { EventOrigin } from '../observed/effects.ts';
import type { Story } from '../story/story.ts';
import { intervalUs, isSustained, momentUs } from './times.ts';

export interface LaneInput {
  readonly atUs: Micros;
  /** Its output, or the process that accepted it. */
  readonly served: EventOrigin | undefined;
  /** The instance that got a request. */
  readonly machine?: string;
  /** Its flow requires an output for it, and it has no dead letter. */
  readonly isRequired?: boolean;
  readonly hasDeadLetter?: boolean;
  /** Its flow's filter has not been called for it yet, so it may need no output. */
  readonly awaitsFilter?: boolean;
  /** The service responded with a client error, which may be right. */
  readonly isRejected?: boolean;
  tell(story: Story): void;
}

export interface Lane {
  readonly kind: 'route' | 'flow';
  /** Such as `POST http://api/orders on api1`, or `orders-0 to payments`. */
  readonly name: string;
  /**
   * Identifies the flow's filter, if any. The lanes of one flow share it. Until the filter is called,
   * `inputs` includes those that need no output.
   */
  readonly filter?: object | undefined;
  /** In order of time. */
  readonly inputs: readonly LaneInput[];
}

/** The inputs after the last one that was served by `untilUs`. */
export const unservedIn = ({ inputs }: Lane, untilUs: Micros = Infinity): LaneInput[] =>
  inputs.slice(inputs.findLastIndex(({ served }) => served && served.atUs <= untilUs) + 1);

/** The lane as it was at that time. */
export const laneAt = (lane: Lane, untilUs: Micros): Lane => ({
  ...lane,
  inputs: lane.inputs
    .filter(({ atUs }) => atUs <= untilUs)
    .map((one) => (one.served && one.served.atUs > untilUs ? { ...one, served: undefined } : one)),
});

/**
 * Whether the lane is working off a backlog. Dead letters of newer inputs suggest that only retries
 * of older ones succeed, so the outputs must then go on for longer than retries do.
 */
export function isCatchingUp(lane: Lane, sinceUs: Micros): boolean {
  const outputsUs = unservedIn(lane, sinceUs).flatMap(({ served }) => served?.atUs ?? []);
  const failsNewer = unservedIn(lane).some(({ hasDeadLetter }) => hasDeadLetter);
  return isSustained(outputsUs, failsNewer ? 2 * intervalUs : undefined);
}

/**
 * The most inputs that arrived between two outputs. Without `countsQuick`, it leaves out those of
 * the first 10 s, which may be the backlog of a start-up.
 */
export function largestBatchIn({ inputs }: Lane, countsQuick: boolean): number {
  const outputsUs = inputs.flatMap(({ served }) => served?.atUs ?? []).sort((a, b) => a - b);
  let [most, from] = [0, 0];
  for (const outputUs of outputsUs) {
    let to = from;
    while (to < inputs.length && inputs[to]!.atUs <= outputUs) to++;
    const arrived = inputs.slice(from, to);
    const counted = arrived.filter(
      ({ atUs }) => countsQuick || atUs > arrived[0]!.atUs + 2 * momentUs,
    );
    most = Math.max(most, counted.length);
    from = to;
  }
  return most;
}
