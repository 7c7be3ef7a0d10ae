/**
 * Gives the steps of real processes their source lines. Reading a stack disturbs a process, so each
 * step gets an exact replay of its own, which ends there.
 */

import type { ServiceStep } from '../kafka-services/steps.ts';
import type { SourceSite } from '../node-runtime/probe/probe.ts';
import { flowAtLeastOnce } from '../services/checks/properties.ts';
import type { Stacks } from '../services/commands/stacks.ts';
import type { ServiceContext } from '../services/context/context.ts';
import { Warnings } from '../services/findings/warnings.ts';
import { isMarked } from '../services/story/steps.ts';
import { withSource } from '../services/story/story.ts';
import { rerun } from '../trial/once/rerun.ts';
import type { FinishedTrial } from '../trial/run/experiment.ts';
import type { TrialResult, ViolationReport } from '../trial/run/result.ts';
import type { Explanation } from '../trial/steps/stories.ts';
import { intervalOf } from './commit-interval.ts';
import { type CallKind, lineIn, linesIn, writeKinds } from './waiting-call.ts';

const mostSteps = 2;
/** The stack of a stuck process is read this long after the last step of its story. */
const settlesWithinUs = 10_000_000;

const kinds: Partial<Record<ServiceStep['did'], readonly CallKind[]>> = {
  commit: ['commit'],
  produce: ['produce'],
  sql: ['sql'],
  'sql-commit': ['sql'],
  call: ['call'],
  emit: ['call'],
  killed: writeKinds,
};

/** A send that a fault has rejected is told as a call. */
const isRejectedSend = (step: ServiceStep): boolean =>
  step.did === 'call' && step.text.startsWith('Produce ');

/** If a fault held or dropped a request, only the step of the fault can show its line. */
const isAtWrite = (step: ServiceStep): boolean =>
  step.did === 'fault' && /^(?!\w*OffsetCommit|Fetch)./.test(step.operation ?? '');

const kindsOf = (step: ServiceStep): readonly CallKind[] | undefined =>
  isRejectedSend(step) ? ['produce'] : isAtWrite(step) ? writeKinds : kinds[step.did];

/** Only the first story of a service gets lines. */
export async function processLines(
  done: FinishedTrial,
  { violations }: TrialResult,
): Promise<Explanation> {
  const { commands, services } = done.experiment;
  const violation = violations.find(({ evidence }) => evidence[0]?.is === 'service');
  if (!violation || !services || commands?.whyInexact !== null) return {};
  const { processes, sourceRoot } = services.context;
  const evidence = (violation.evidence as readonly ServiceStep[]).map((one) => ({ ...one }));
  const place = (step: ServiceStep, site: SourceSite): void =>
    void Object.assign(step, withSource({ ...step, site, isFromStack: true }, sourceRoot));
  const isReal = ({ machine }: ServiceStep): boolean => !!processes.on(machine)[0]?.log;
  const rank = (one: ServiceStep): number =>
    isMarked(one) ? 0 : one.did === 'killed' || one.did === 'fault' ? 2 : 1;
  const showsCommit = !evidence.some(isMarked) || violation.about.state === 'unsynced';
  const steps = evidence
    .filter((one) => isReal(one) && kindsOf(one))
    // Beside another cause, the line of a commit only distracts, unless a sync was missing.
    .filter((one) => one.did !== 'commit' || isMarked(one) || showsCommit)
    // The code may have stopped waiting by the time of a library's retry.
    .filter((one) => !isRejectedSend(one) || one === evidence.find(isRejectedSend))
    .reverse()
    .sort((a, b) => rank(a) - rank(b));
  const hasLine = (): boolean => evidence.some((one) => isMarked(one) && one.site);
  const warnings = new Warnings();
  const read = async (step: ServiceStep, follows = false): Promise<Stacks | undefined> => {
    const found = await stacksAt(done, step, follows);
    if (found.problem === null) return found;
    const { service } = processes.on(step.machine)[0]!;
    warnings.add(
      'no-source-line',
      service,
      `${service} shows no source line, because ${found.problem}`,
    );
    return undefined;
  };
  let followed: string | undefined;
  for (const step of steps.slice(0, mostSteps)) {
    const isFault = step.did === 'killed' || step.did === 'fault';
    const found = isFault && hasLine() ? undefined : await read(step);
    if (found === undefined) break;
    if (found.canFollow) followed ??= step.machine;
    const site = lineIn(found.stacks, kindsOf(step)!);
    if (site) place(step, site);
    // Without any line of the project, its sources may not have been found.
    else if (
      step.did === 'commit' &&
      found.stacks.length > 0 &&
      !found.stacks.some((one) => lineIn([one], ['commit']))
    )
      Object.assign(step, { isOfLibrary: true }, intervalOf(done, step));
  }
  const marked = evidence.find(isMarked);
  const arrival = evidence.findLast(
    ({ did, machine }) => did === 'receive' && machine === followed,
  );
  // Beside any other output, a send may be for something else.
  const isSent = done.start.scenario.topics.some(({ name }) => name === violation.about.to);
  const lines = evidence.filter(({ isFromStack }) => isFromStack);
  const isLost = violation.property === flowAtLeastOnce.name;
  if (isSent && arrival && (marked || isLost) && lines.every(({ did }) => did === 'commit')) {
    const site = lineIn((await read(arrival, true))?.stacks ?? [], ['produce']);
    const { is, machine, atUs } = arrival;
    const send: ServiceStep = { is, machine, atUs, did: 'next-send' };
    if (site) {
      // If the commit that is the cause has no source line, the line of the send is marked.
      const takesMark = marked?.isCause && lines.length === 0;
      evidence.splice(
        evidence.indexOf(arrival) + 1,
        0,
        Object.assign(send, takesMark && { isCause: true }),
      );
      if (takesMark) delete marked.isCause;
      place(send, site);
    }
  }
  const stuck = waitOf(violation, evidence, services.context);
  for (const site of stuck ? linesIn((await read(stuck))?.stacks ?? []) : []) {
    const at = evidence.findLastIndex(({ atUs }) => atUs <= stuck!.atUs) + 1;
    evidence.splice(at, 0, { ...stuck! });
    place(evidence[at]!, site);
  }
  const accounts = violations.map((one) => (one === violation ? { ...one, evidence } : undefined));
  return { accounts, warnings: warnings.all };
}

/** For a service that is stuck: a moment after its story at which its real process still ran. */
function waitOf(
  { property, about }: ViolationReport,
  steps: readonly ServiceStep[],
  { processes, now }: ServiceContext,
): ServiceStep | undefined {
  if (!/^service-(makes-progress|recovers|stops)$/.test(property)) return undefined;
  const last = steps.findLast(
    ({ did, machine }) => did !== 'print' && processes.on(machine)[0]?.service === about.service,
  );
  const atUs = (last?.atUs ?? Infinity) + settlesWithinUs;
  const running = processes.on(last?.machine ?? '').findLast((one) => one.startedUs <= atUs);
  if (!running?.log || atUs >= (running.end?.atUs ?? now())) return undefined;
  return { is: 'service', did: 'stack', machine: running.machine, atUs };
}

async function stacksAt(
  done: FinishedTrial,
  { machine, atUs }: ServiceStep,
  followsDelivery: boolean,
): Promise<Stacks> {
  let found: Stacks = {
    stacks: [],
    canFollow: false,
    problem: 'it had ended when its request arrived',
  };
  const onStacks = (stacks: Stacks): void => {
    found = stacks;
  };
  const wantedStacks = { machine, atUs, followsDelivery, onStacks };
  const unwatched = {
    purpose: 'a replay for a source line',
    trace: null,
    keepsTrace: undefined,
    coverage: null,
    hand: null,
    recordDigests: false,
    brokerChecks: false,
  };
  const replay = await rerun(done.start, {
    options: { ...unwatched, plan: done.trial.plan, wantedStacks },
  });
  if (replay instanceof Error) return { ...found, problem: `its replay failed: ${replay.message}` };
  const timesIn = ({ experiment }: FinishedTrial): string =>
    experiment.history.observed.events.flatMap((one) => (one.atUs < atUs ? one.atUs : [])).join();
  if (timesIn(replay) === timesIn(done)) return found;
  const event = replay.trial.digests && done.trial.digests?.firstDifference(replay.trial.digests);
  const where = event ? ` from event ${event} on` : '';
  return { ...found, problem: `its replay differed${where}: check it with --verify` };
}
