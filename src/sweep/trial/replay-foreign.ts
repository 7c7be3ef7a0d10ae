/** Replays a failure from another architecture: its plan, and then the trials of a regression. */

import { join } from 'node:path';
import { counted } from '../../report/format.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { writeAside } from '../files/write-aside.ts';
import type { ForeignFailure } from '../results/foreign-failure.ts';
import { planName } from '../results/output.ts';
import { planText } from '../results/plan-file.ts';
import type { TrialRequest, TrialResponse } from './request.ts';

export interface ForeignReplay {
  /** The replay whose files are in the folder. */
  readonly request: TrialRequest;
  readonly result: TrialResponse;
  /** Whether it violates the recorded property. */
  readonly matches: boolean;
  readonly message: string;
}

/** `replay` is the traced request for the saved plan. `run` turns an error into a response. */
export async function replayForeign(
  failure: ForeignFailure,
  replay: TrialRequest,
  run: (request: TrialRequest) => Promise<TrialResponse>,
): Promise<ForeignReplay> {
  const { architecture, property } = failure;
  const request = {
    ...replay,
    options: { failedOn: architecture },
    files: { ...replay.files!, failedOn: { architecture, property } },
  };
  const result = await run(request);
  const ending = (where: string, last = { request, result }): ForeignReplay => ({
    ...last,
    ...recurrence(failure, last.result.record, where),
  });
  const { verdict, digest, realTime } = result.record;
  // A moment that is found in real time cannot be replayed.
  if (verdict === 'fail' || digest === '' || realTime) return ending('with its plan');

  const { files, ...untraced } = request;
  const { record, start } = await run({ ...untraced, announces: false, facts: ['start'] });
  if (start === undefined)
    return ending(`with its plan, and nearby moments could not be tried: ${record.reason}`);
  const others = (record.regression?.trials ?? 1) - 1;
  if (others === 0) return ending('with its plan');
  if (record.verdict !== 'fail')
    return ending(`with its plan, or in ${counted(others, 'trial')} at nearby moments`);

  const problem = writeAside(files.folder, { [planName]: planText(start.plan) });
  if (problem !== null) throw new Error(`could not save the plan that fails here: ${problem}`);
  const nearby = { ...request, planFile: join(files.folder, planName) };
  return ending('at a nearby moment', { request: nearby, result: await run(nearby) });
}

function recurrence(
  { architecture, property }: ForeignFailure,
  { verdict, violations }: RunRecord,
  where: string,
): Pick<ForeignReplay, 'matches' | 'message'> {
  const subject = `The failure from ${architecture}`;
  if (verdict !== 'fail') return { matches: false, message: `${subject} did not recur ${where}.` };
  return violations.some((one) => one.property === property)
    ? { matches: true, message: `${subject} recurred ${where}.` }
    : { matches: false, message: `${subject} did not recur, but another one occurred ${where}.` };
}
