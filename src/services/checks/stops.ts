/**
 * Verifies that a process exits within its grace period after SIGTERM, and without an uncaught
 * error. It does not verify the exit code, or what the process finishes before it exits.
 */

import { secondsToMicros } from '../../base/time.ts';
import { reported } from '../../harness/check/exit.ts';
import type { ServiceContext } from '../context/context.ts';
import { isHang } from '../faults/actions.ts';
import { faultsReaching } from '../faults/reach.ts';
import { killedDuringFault } from '../findings/excuses.ts';
import { captured, type Narrated } from '../findings/findings.ts';
import type { Disturbance } from '../observed/disturbance.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import { Story } from '../story/story.ts';
import { serviceStops } from './properties.ts';

/** A client may still wait for a request that a fault of this age left without a response. */
const aftermathUs = secondsToMicros(60);

export const shutdownErrorCause = 'error-at-shutdown';

export function shutdownStory(context: ServiceContext, crashed: ServiceProcess): Narrated {
  const story = new Story(context);
  const { machine, sigtermUs, code } = crashed;
  story.add({ machine, atUs: sigtermUs!, site: code.signalHandlers[0] }, { did: 'sigterm' });
  story.blame(story.end(crashed));
  return { story };
}

/** Call it when the grace period is over, before the process is killed. */
export function reportNotStopped(
  context: ServiceContext,
  hung: ServiceProcess,
  isFinal: boolean,
): void {
  const { service, machine, code } = hung;
  const sigtermUs = hung.sigtermUs!;
  const nowUs = context.now();
  const sentIt = ({ kind, machines, fromUs, toUs }: Disturbance): boolean =>
    kind.endsWith('restart') &&
    machines.includes(machine) &&
    fromUs <= sigtermUs &&
    toUs >= sigtermUs;
  // At the end, all faults have healed, except for a call that still waits for its timeout.
  const faults = faultsReaching(context, [machine], sigtermUs - aftermathUs, nowUs).filter(
    ({ kind, toUs }) => !isFinal || (isHang(kind) && toUs >= sigtermUs),
  );
  const other = faults.find((one) => !sentIt(one));
  if (other !== undefined) {
    const cause = `${other.kind} of ${other.machines.join(', ')}`;
    const message = `${machine} did not exit after SIGTERM, during or after ${cause}`;
    context.findings.warnings.add(killedDuringFault, service, message);
    return reported;
  }
  const tell = captured<object>(() => {
    const story = new Story(context);
    const [site] = code.signalHandlers;
    const signal = story.add({ machine, atUs: sigtermUs, site }, { did: 'sigterm' });
    const thrown = story.thrown(hung, sigtermUs, nowUs);
    const waited = story.unfinished(hung, sigtermUs);
    const handles = waited ? [] : (code.handles?.keptAliveBy() ?? []).filter(({ site }) => site);
    const bySite = [
      ...new Map(handles.toReversed().map((one) => [one.site, one])).values(),
    ].reverse();
    const alive = bySite.slice(0, 3).map(({ kind: handle, site }) => {
      return story.add({ machine, atUs: nowUs, site }, { did: 'keep-alive', handle });
    });
    story.blame(waited, thrown, alive[0], signal);
    story.add({ machine, atUs: nowUs }, { did: 'killed', fault: null });
    return { story };
  });
  const withinMs = context.machines[service]!.stopWithinMs;
  const cause = hung.hasLeft ? 'stays-alive' : 'keeps-consuming';
  context.findings.violation(serviceStops, { service, cause, machine, withinMs }, tell);
}
