/**
 * Tests a story with controls. A cause stands only if the record arrives without the faults of its
 * story. A story that shows no fault gets the one that its failure needs.
 */

import type { Micros } from '../base/ids.ts';
import { msToMicros } from '../base/time.ts';
import type { ServiceStep } from '../kafka-services/steps.ts';
import { followsFailure, isProvenLoss } from '../services/causes/causes.ts';
import { endOfProcess } from '../services/causes/state.ts';
import { flowAtLeastOnce } from '../services/checks/properties.ts';
import { beginsAt, type Disturbance, roundingUs } from '../services/observed/disturbance.ts';
import type { ServiceProcess } from '../services/observed/processes.ts';
import { type Scene, Story } from '../services/story/story.ts';
import type { ViolationReport } from '../trial/run/result.ts';
import type { Controls } from './controls.ts';
import { neededAmong } from './needed-fault.ts';

export interface Subject {
  readonly scene: Scene;
  readonly controls: Controls;
  /** The faults among which to search for the one that the failure needs. */
  readonly faults: readonly Disturbance[];
}

/** A violation whose story is being tested. */
interface Told {
  readonly about: ViolationReport['about'];
  readonly evidence: readonly ServiceStep[];
}

const endsProcess = /crash|restart|power-loss|wipe|sigterm/;

export async function testedByControls(
  violation: ViolationReport,
  subject: Subject,
): Promise<ViolationReport> {
  const { about, evidence, at, property } = violation;
  const given: Told = { about, evidence: evidence as readonly ServiceStep[] };
  const told = property === flowAtLeastOnce.name ? await testedLoss(given, subject) : given;
  if (told.evidence.some((step) => faultOf(step, subject.scene))) return { ...violation, ...told };
  const needed = await neededAmong(subject.faults, msToMicros(at), subject.controls);
  return { ...violation, ...withNeeded(told, needed, subject.scene) };
}

async function testedLoss(given: Told, subject: Subject): Promise<Told> {
  const { scene, controls } = subject;
  let told = given;
  const lostWrite = told.evidence.find(({ did }) => did === 'write-lost');
  if (lostWrite !== undefined) {
    if ((await controls.withSyncedDisks(lostWrite.atUs)) === 'passes') return asUnsynced(told);
    // The file may be a log, from which no record would have been read again.
    const evidence = told.evidence.filter((one) => one !== lostWrite);
    told = { about: { ...told.about, state: 'in-memory' }, evidence };
  }
  const holder = holderIn(told, scene);
  const ending = told.evidence.map((one) => faultOf(one, scene)).find((one) => ends(one, holder));
  if (followsFailure(told.about.cause)) {
    // The process may not have given up: its end may have cut a retry short.
    const { atUs = Infinity } = told.evidence.find(({ releasedBy }) => releasedBy) ?? {};
    const later = subject.faults.find((one) => one.fromUs >= atUs && ends(one, holder));
    const answer = later && (await controls.withoutFaults(later.fromUs));
    if (answer === 'passes') return withNeeded(told, [later!], scene);
    if (answer === 'unknown') return withoutCause(told);
  } else if (ending !== undefined) {
    const answer = await controls.withoutFaults(ending.fromUs);
    if (answer === 'passes') return asEndedFirst(told, holder!, scene);
    if (answer === 'unknown') return withoutCause(told);
    const rest = withoutFaultSteps(told, (step) => ends(faultOf(step, scene), holder));
    told = withoutCause(rest);
  }
  const times = told.evidence.flatMap((step) => faultOf(step, scene)?.fromUs ?? []);
  if (times.length === 0) return told;
  const answer = await controls.withoutFaults(Math.min(...times));
  if (answer === 'passes') return told.about.cause === 'copy-lost' ? asTested(told) : told;
  // A control that did not reach its final checks proves nothing, and the faults stay as facts.
  if (answer === 'unknown') return withoutCause(told);
  return withoutCause(withoutFaultSteps(told, (step) => faultOf(step, scene) !== undefined));
}

/** The injected fault that a step shows, if any. */
function faultOf({ did, atUs, machine }: ServiceStep, scene: Scene): Disturbance | undefined {
  if (did !== 'fault' && did !== 'killed' && did !== 'sigterm') return undefined;
  const all = scene.disturbances(atUs - roundingUs, atUs);
  if (did === 'fault')
    return all.findLast(({ fromUs }) => fromUs === atUs) ?? placeholder(machine, atUs);
  return all.findLast((one) => one.machines.includes(machine) && endsProcess.test(one.kind));
}

const placeholder = (machine: string, atUs: Micros): Disturbance => ({
  kind: '',
  machines: [machine],
  fromUs: atUs,
  toUs: atUs,
});

/** The real process that gave the record up. `releasedBy` is set only where a control is needed. */
function holderIn({ evidence }: Told, { processes }: Scene): ServiceProcess | undefined {
  const { machine = '', releasedBy } = evidence.find((one) => one.releasedBy) ?? {};
  return processes?.on(machine).find(({ incarnation }) => incarnation === releasedBy);
}

/** Whether the fault killed the process, or sent it the SIGTERM after which it ended. */
function ends(fault: Disturbance | undefined, holder: ServiceProcess | undefined): boolean {
  if (!fault || !holder?.end || !endsProcess.test(fault.kind)) return false;
  const isDuring = (atUs: Micros | null): boolean =>
    atUs !== null && fault.fromUs <= atUs && atUs <= fault.toUs + roundingUs;
  const hasHit = isDuring(holder.sigtermUs) || (holder.wasKilled && isDuring(holder.end.atUs));
  return fault.machines.includes(holder.machine) && hasHit;
}

function marking(evidence: Told['evidence'], cause: ServiceStep | undefined): ServiceStep[] {
  return evidence.map((one) => {
    const { isCause: _, isEnd: __, ...step } = one;
    return { ...step, ...(one === cause && { isCause: true }) } as ServiceStep;
  });
}

const asTested = ({ about: { isUntested: _, ...about }, evidence }: Told): Told => ({
  about,
  evidence,
});

function asUnsynced({ about: { isUntested: _, ...about }, evidence }: Told): Told {
  const { to } = evidence.find((one) => one.did === 'write-lost')!;
  const write = evidence.findLast((one) => one.did === 'emit' && one.to === to);
  const proven = { cause: 'unsynced-file', state: 'unsynced', endedBy: 'power-loss' };
  return { about: { ...about, ...proven }, evidence: marking(evidence, write) };
}

function asEndedFirst(told: Told, holder: ServiceProcess, scene: Scene): Told {
  const { isUntested: _, ...about } = told.about;
  const release = told.evidence.find(({ releasedBy }) => releasedBy);
  const state = release?.isAfterRollback && { state: 'in-memory' };
  return {
    about: {
      ...about,
      ...state,
      cause: 'ended-before-output',
      endedBy: endOfProcess(scene, holder)!,
    },
    evidence: marking(told.evidence, release),
  };
}

const withoutFaultSteps = (told: Told, isUnneeded: (step: ServiceStep) => boolean): Told => ({
  about: told.about,
  evidence: told.evidence.filter((step) => step.did !== 'resume' && !isUnneeded(step)),
});

function withoutCause({ about, evidence }: Told): Told {
  const plain = about.release === undefined ? 'unobserved' : 'dropped';
  const cause = isProvenLoss(String(about.cause)) ? plain : about.cause!;
  // `otherLoss` claims a different cause, and this loss no longer has a proven one.
  const { otherLoss: _, endedBy: __, isUntested: ___, ...known } = about;
  const steps = evidence.map(({ isCause: _, ...step }) => step as ServiceStep);
  const stored = about.cause === 'copy-lost' && { cause: 'left-in-store', state: 'stored' };
  return { about: { ...known, cause, ...stored }, evidence: steps };
}

function withNeeded(told: Told, needed: readonly Disturbance[], scene: Scene): Told {
  const [story, holder] = [new Story(scene), holderIn(told, scene)];
  const hasEnded = needed.length > 0 && needed.every((fault) => ends(fault, holder));
  // No control separates faults that begin at the same time.
  const isAmongOthers = new Set(needed.map(({ kind, machines }) => `${kind} ${machines}`)).size > 1;
  for (const fault of needed) {
    const killed = scene.processes?.all.find(
      (one) => one.wasKilled && beginsAt(fault, one.end!.atUs) && ends(fault, one),
    );
    story.note(killed ? story.end(killed) : story.fault(fault), {
      isNeeded: true,
      ...(isAmongOthers && { isAmongOthers }),
    });
  }
  if (hasEnded) story.end(holder!);
  const added = story.steps() as ServiceStep[];
  const isNew = (step: ServiceStep): boolean =>
    !told.evidence.some(({ did, atUs }) => did === step.did && atUs === step.atUs);
  const evidence = [...told.evidence, ...added.filter(isNew)].sort((a, b) => a.atUs - b.atUs);
  return hasEnded ? asEndedFirst({ ...told, evidence }, holder!, scene) : { ...told, evidence };
}
