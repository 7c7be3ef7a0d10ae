/** The story of a violation by a service. Its check found the steps; the trace adds the lanes. */

import type { TraceRecord } from '../../harness/trace/record.ts';
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { ClusterState } from '../cluster/state.ts';
import { Lanes } from './lanes.ts';
import type { Moment, Story } from './moment.ts';

export function serviceStoryOf(steps: readonly ServiceStep[], trace: Iterable<TraceRecord>): Story {
  const moments = steps.map((step): Moment => {
    const { atUs, machine } = step;
    return { place: -1, atUs, weight: 7, machines: [machine], is: 'evidence', evidence: step };
  });
  const state = new ClusterState();
  const read = steps.find(({ did }) => did === 'receive' || did === 'commit');
  const partition = read !== undefined && 'partition' in read ? read.partition : null;
  const owners = new Map<string, ReadonlySet<string>>();
  const lanes = new Lanes({ partition, group: null, holders: () => new Set() }, state);
  for (const entry of trace) {
    state.apply(entry);
    lanes.see(entry);
    if (entry.is !== 'observed' || partition === null) continue;
    const { is, step, partitions } = entry.observed;
    if (is === 'assignment') owners.set(entry.machine, new Set(partitions as string[]));
    else if (is === 'leave' || is === 'evicted' || step === 'exit' || step === 'killed')
      owners.delete(entry.machine);
    else continue;
    const owning = [...owners].filter(([, owned]) => owned.has(partition));
    lanes.owners(new Set(owning.map(([machine]) => machine)), entry.atUs);
  }
  const turn = steps.findIndex(({ isCause }) => isCause);
  const machines = [...new Set(steps.map(({ machine }) => machine))];
  return { moments, turn: turn < 0 ? null : turn, lanes: lanes.of(machines) };
}
