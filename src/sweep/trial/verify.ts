/**
 * `--verify` runs a seed again in another process, so that a dependence on the process shows as a
 * difference. It compares the digest after each event, and the result.
 */

import { readFileSync, rmSync } from 'node:fs';
import type { Difference } from '../../report/reporter.ts';
import { DigestRecording } from '../../sim/trace.ts';
import type { RunRecord, TrialResult } from '../../trial/run/result.ts';
import { keepEvidence, mostEventLines } from '../results/difference.ts';
import type { AnyOutcome } from '../systems.ts';
import { comparedFolder, type TrialRequest, type TrialRunner } from './request.ts';

/** Fields that a record adds to the result. */
const ofRecord = ['wallMs', 'injections'];

/** Runs each request on `runner` and then on `other`. It must have `files.digests`. */
export const verifying = (runner: TrialRunner, other: TrialRunner): TrialRunner => ({
  count: runner.count,
  async run(request) {
    try {
      const response = await runner.run(request);
      return { ...response, difference: await verify(other, request, response.record) };
    } finally {
      removeCompared(request.files!.digests!);
    }
  },
});

const ofSecondRun = (digests: string): string => `${digests}2`;

/** Removes the temporary files of both runs. Call it after `verify`. */
export function removeCompared(digests: string): void {
  for (const path of [digests, ofSecondRun(digests)].flatMap((one) => [one, comparedFolder(one)]))
    rmSync(path, { recursive: true, force: true });
}

/** `first` is the result of `request`. Null if the second run is the same. */
export async function verify(
  runner: TrialRunner,
  request: TrialRequest,
  first: RunRecord,
): Promise<Difference | null> {
  const {
    scenario,
    seed,
    planFile = null,
    bug = null,
    kafka,
    complete,
    runsInFull,
    files,
  } = request;
  const [path, secondPath] = [files!.digests!, ofSecondRun(files!.digests!)];
  const digestsIn = (file: string): DigestRecording =>
    DigestRecording.fromBytes(readFileSync(file));
  const before = { result: first, digests: digestsIn(path) };
  // A trace switches the checks of the brokers on, and runs only the saved plan of a regression.
  const wasTraced = files!.trace !== undefined;
  const { failedOn } = request.options ?? {};
  const options = { brokerChecks: wasTraced, isExact: wasTraced, failedOn };
  const again = { scenario, seed, planFile, bug, kafka, complete, runsInFull, options };
  const { record, realServers } = await runner.run({
    ...again,
    locates: true,
    facts: ['realServers'],
    files: { folder: files!.folder, keeps: 'none', digests: secondPath },
  });
  const difference = compare(before, { result: record, digests: digestsIn(secondPath) });
  if (difference === null) return null;
  const evidence = keepEvidence(
    files!.folder,
    { folder: comparedFolder(path), digest: first.digest, trace: files!.trace },
    { folder: comparedFolder(secondPath), digest: record.digest },
  );
  const real = realServers.join(', ');
  let message = `${difference.message}${real && ` (the responses of the real server ${real} may be the cause)`}`;
  if (record.warnings?.some(({ rule }) => rule === 'host-counter'))
    message +=
      " (on this host, a real process can read the processor's real time: see ordeal doctor)";
  if (record.toolchain?.isProcessorFixed === false && record.toolchain.architecture !== 'arm64')
    message +=
      ' (on this host, a real process such as mongod can use the random numbers of the processor: see ordeal doctor)';
  if (difference.event !== null) {
    const third = { ...again, traceEvent: difference.event };
    const { eventLines } = await runner.run({ ...third, facts: ['eventLines'] });
    const lines =
      eventLines.slice(0, mostEventLines).join('\n    ') || 'missing: the run ends earlier';
    message += `; in a third run that event is\n    ${lines}`;
  }
  return { scenario: first.scenario, seed, message: `${message}\n  ${evidence}` };
}

type Recorded = Pick<AnyOutcome, 'result' | 'digests'>;

/** How two recorded runs of a seed differ: in their events, or only in their results. */
export function compare(
  first: Recorded,
  second: Recorded,
): { readonly event: number | null; readonly message: string } | null {
  const event = first.digests!.firstDifference(second.digests!);
  if (event !== null) {
    const digests = `digest ${first.result.digest}, then ${second.result.digest}`;
    return { event, message: `${digests}; the first event that differs is number ${event}` };
  }
  const fields = Object.entries(second.result)
    .filter(([name, value]) => {
      const other: unknown = first.result[name as keyof TrialResult];
      return !ofRecord.includes(name) && JSON.stringify(value) !== JSON.stringify(other);
    })
    .map(([name]) => name);
  if (fields.length === 0) return null;
  return {
    event: null,
    message: `the events are the same, but these fields differ: ${fields.join(', ')}`,
  };
}
