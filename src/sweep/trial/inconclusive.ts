/** The response of a trial that threw, stalled or lost its worker. */

import { relative } from 'node:path';
import { verdictOf } from '../../harness/run/verdict.ts';
import { atSecond } from '../../report/format.ts';
import { TaskFailed, WorkerLost, WorkerStalled } from '../workers/worker-process.ts';
import type { NamedRequest, TrialResponse } from './request.ts';

/** Rethrows any other error. */
export function inconclusiveResponse(
  { name, seed }: Pick<NamedRequest, 'name' | 'seed'>,
  error: unknown,
  wallMs: number,
): TrialResponse {
  const virtualUs = error instanceof WorkerStalled ? error.virtualUs : 0;
  const { unfinished, internal } = causeOf(error);
  const { verdict, reason } = verdictOf({ unfinished });
  return {
    record: {
      scenario: name,
      seed,
      verdict,
      reason,
      digest: '',
      virtualMs: Math.max(0, Math.floor(virtualUs / 1000)),
      events: 0,
      points: {},
      operations: { produced: 0, acknowledged: 0, consumed: 0 },
      faults: [],
      violations: [],
      expected: null,
      wallMs: Math.round(wallMs),
      injections: {},
    },
    difference: null,
    failure: null,
    isKept: false,
    unsaved: null,
    internal,
    thrown: null,
  };
}

/** `internal` is null if the user's code can be the cause. */
function causeOf(error: unknown): { unfinished: string; internal: string | null } {
  if (error instanceof WorkerStalled) {
    const { message, virtualUs } = error;
    const where = virtualUs < 0 ? 'before the trial began' : `at ${atSecond(virtualUs / 1000)}`;
    const { stage, blockedAt: site } = error.blocked ?? {};
    const line = site ? `, at ${relative('', site.file)}:${site.line}` : '';
    const loop = stage?.machine ? `. ${stage.machine} did not return from its code${line}` : '';
    return { unfinished: `${message}, ${where}: the trial was stopped${loop}`, internal: null };
  }
  if (error instanceof WorkerLost && /\((SIGABRT|SIGTRAP|code 13[34])\)/.test(error.message)) {
    const unfinished = `${error.message}. The runtime aborts when its memory is used up: look for a service that allocates without end`;
    return { unfinished, internal: null };
  }
  if (error instanceof WorkerLost) return { unfinished: error.message, internal: error.message };
  if (error instanceof TaskFailed)
    return {
      unfinished: `internal error: ${error.message}`,
      internal: error.stack ?? error.message,
    };
  throw error;
}
