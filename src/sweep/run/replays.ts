/**
 * Keeps a sweep from running each failure of a service twice. Only source lines tell two bugs with
 * the same symptom apart, so a trial can skip its replay only if it has recorded them itself. That
 * slows a trial a little, so it is asked for only while a scenario fails often.
 */

import { rmSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { getOrCreate } from '../../base/collections.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import type { Signature } from '../../trial/search/shrink/signature.ts';
import type { NamedRequest, TrialResponse } from '../trial/request.ts';

/** Recording source lines costs about this share of a trial. */
const leastFailingShare = 0.4;

export class Replays {
  /** The traces that replays have left for pages. */
  readonly traces = new Map<RunRecord, string>();
  /** The failed trials that have source lines. */
  readonly located: RunRecord[] = [];
  /** By scenario, the failures with snapshots that real starts have confirmed. */
  readonly #confirmed = new Map<string, Signature[]>();
  readonly #scenarios = new Map<string, { trials: number; failed: number; known: Signature[] }>();

  add({ record, failure, replay }: Pick<TrialResponse, 'record' | 'failure' | 'replay'>): void {
    const seen = this.#scenarios.get(record.scenario) ?? { trials: 0, failed: 0, known: [] };
    this.#scenarios.set(record.scenario, seen);
    seen.trials++;
    if (replay?.trace) this.traces.set(record, replay.trace);
    if (failure === null) return;
    seen.failed++;
    if (replay && record.verdict === 'fail') this.located.push(record);
    const { signature } = failure;
    const confirmed = getOrCreate(this.#confirmed, record.scenario, () => []);
    if (record.snapshots && !confirmed.some((one) => isDeepStrictEqual(one, signature)))
      confirmed.push(signature);
    if (replay && !seen.known.some((one) => isDeepStrictEqual(one, signature)))
      seen.known.push(signature);
  }

  /** A trial of `--verify` gets no advice, because its two runs must be equal in every respect. */
  *advise(requests: Iterable<NamedRequest>, mostTraces: number): Generator<NamedRequest> {
    for (const request of requests) {
      const { name, files } = request;
      const { trials = 0, failed = 0, known = [] } = this.#scenarios.get(name) ?? {};
      const callSites = known.length > 0 && failed >= trials * leastFailingShare;
      const traceIn =
        files && files.keeps !== 'none' && this.traces.size < mostTraces ? files.folder : null;
      const advice = { known, confirmed: this.#confirmed.get(name) ?? [], callSites, traceIn };
      yield files?.digests ? request : { ...request, advice };
    }
  }

  removeTraces(): void {
    for (const trace of this.traces.values()) rmSync(trace, { force: true });
  }
}
