/**
 * Verifies that the lag of a group does not grow while no fault is in effect and nothing
 * rebalances. Lag is the age of a record when its offset is committed, or 0 if no later record
 * waits. It does not verify how large a steady lag is, and it sees nothing of a group that does
 * not commit. Only records of a paced load count: not a preload, a burst or an outage's backlog.
 */

import type { Micros } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { microsToMs, secondsToMicros } from '../../base/time.ts';
import { noCase } from '../../harness/check/exit.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import { faultsReaching } from '../../services/faults/reach.ts';
import type { Narrated } from '../../services/findings/findings.ts';
import { addRecord } from '../../services/journey/record.ts';
import type { LoadState } from '../../services/load/pace.ts';
import { labelOf, Story } from '../../services/story/story.ts';
import type { KafkaContext } from '../context.ts';
import { type CommitEvent, isFinal } from '../observe/observed.ts';
import type { LoggedRecord, PartitionLog } from '../observe/topic-logs.ts';
import { isStored, tellCommit, tellProduce } from '../record-trail.ts';
import type { Targets } from './progress.ts';
import { serviceKeepsUp } from './properties.ts';
import type { Reader } from './readers.ts';

export interface LagSample {
  readonly atUs: Micros;
  readonly lagUs: Micros;
}

interface Sample extends LagSample {
  readonly commit: CommitEvent;
  readonly record: LoggedRecord;
}

/** After a fault, leaders are elected and clients reconnect within this time. */
const settleUs = secondsToMicros(10);
const leastSpanUs = secondsToMicros(15);
const leastGrowthUs = secondsToMicros(3);
/** Of the span. A consumer at 95 % of the rate of its input is below this. */
const leastSlope = 0.05;

/**
 * The best sample of each third of the span, if their lag grows steadily; else null. The minimum
 * ignores the sawtooth of batches. A lag that levels off is not growth.
 */
export function growthOf<S extends LagSample>(samples: readonly S[]): [S, S] | null {
  if (samples.length < 3) return null;
  const [first, second, third] = [0, 1, 2].map((nth) => {
    const at = (part: number): number => Math.round((samples.length * part) / 3);
    return samples.slice(at(nth), at(nth + 1)).reduce((a, b) => (b.lagUs < a.lagUs ? b : a));
  }) as [S, S, S];
  const spanUs = third.atUs - first.atUs;
  if (spanUs < leastSpanUs) return null;
  const slope = (from: S, to: S): number => (to.lagUs - from.lagUs) / (to.atUs - from.atUs);
  const isSteady = Math.min(slope(first, second), slope(second, third)) >= leastSlope;
  return isSteady && third.lagUs - first.lagUs >= leastGrowthUs ? [first, third] : null;
}

/**
 * `loadEndUs`: a batch that is fetched after it is no longer full, so its lag says nothing.
 * It calls `onLag` if the lag grew, even if the load was too short to check that.
 */
export function checkLag(
  context: KafkaContext,
  load: LoadState,
  reader: Reader,
  targets: Targets,
  loadEndUs: Micros,
  onLag: () => void,
): void {
  const { group, service } = reader;
  if (group === null) return noCase;
  const { observed } = context.history;
  const rebalances = observed.of('assignment').filter((one) => one.group === group);
  // A writer that catches up after a fault of its own raises the rate for a while.
  const writers = observed.of('produce').filter((one) => reader.partitions.includes(one.partition));
  const machines = new Set([...reader.processes, ...writers].map(({ machine }) => machine));
  const faults = faultsReaching(context, [...machines], 0, context.now());
  const settledUs = (all: typeof faults): Micros =>
    Math.max(0, ...all.map(({ toUs }) => toUs + settleUs));
  const quietUs = Math.max(rebalances.at(-1)?.atUs ?? 0, settledUs(faults));
  // Brokers that return get a backlog at once, so each of its records waits longer than the last.
  const backlogUs = settledUs(
    faults.filter((one) => one.machines.some(context.messaging.isServer)),
  );
  const commits = observed
    .of('commit')
    .filter((one) => one.group === group && isStored(one) && isFinal(one));
  const growing = reader.partitions.flatMap((partition) => {
    const log = targets(partition);
    const own = commits.filter((one) => one.partition === partition && one.atUs >= quietUs);
    const fromUs = Math.max(backlogUs, load.beganUs, load.burstUs + settleUs);
    const toUs = pacedUntilUs(context, load, topicOf(partition));
    const all = samplesOf(own, log, Math.min(toUs, loadEndUs)).filter(
      ({ record }) => record.write.atUs >= fromUs,
    );
    const isLong = toUs - fromUs >= leastSpanUs;
    const samples = all.filter(({ record }) => isLong && record.write.atUs <= toUs);
    if (samples.length >= 3) atRisk(serviceKeepsUp);
    const growth = growthOf(samples);
    if (growth ?? growthOf(all)) onLag();
    if (growth === null) return [];
    const { atUs, lagUs } = growth[1];
    const waiting = log.records.filter(
      ({ write }) => write.atUs > atUs - lagUs && write.atUs <= atUs,
    );
    return [{ partition, growth, records: waiting.length }];
  });
  for (const { partition, growth, records } of growing.sort((a, b) => b.records - a.records)) {
    const [from, to] = growth;
    const tell = (): Narrated => {
      const story = new Story(context);
      for (const { record, commit } of growth) {
        tellProduce(story, record.write, labelOf(record.content), record.offset, 'committed');
        tellCommit(story, commit);
      }
      const owner = context.observer.processes.of(to.commit);
      story.blame(owner && story.waited(owner, from.atUs, to.atUs));
      addRecord(context, story, { service, sequence: partition, offset: to.record.offset });
      return { story };
    };
    const [fromMs, toMs, overMs] = [from.lagUs, to.lagUs, to.atUs - from.atUs].map((us) =>
      Math.round(microsToMs(us)),
    ) as [number, number, number];
    const about = { service, cause: 'lag', group, partition, fromMs, toMs, overMs, records };
    context.findings.violation(serviceKeepsUp, about, tell);
  }
}

/** When the load of a topic ended by itself. Services write the other topics for any load. */
function pacedUntilUs({ loads }: KafkaContext, { ended }: LoadState, topic: string): Micros {
  const own = [...loads.keys()].filter((index) => loads[index]!.topic === topic);
  const endsUs = (own.length > 0 ? own : [...loads.keys()]).map(
    (one) => ended.get(one) ?? Infinity,
  );
  return endsUs.length === 0 ? Infinity : Math.max(...endsUs);
}

function samplesOf(
  commits: readonly CommitEvent[],
  log: PartitionLog,
  loadEndUs: Micros,
): Sample[] {
  const samples: Sample[] = [];
  let next = 0;
  for (const commit of commits) {
    const before = next;
    while (next < log.records.length && log.records[next]!.offset < commit.offset) next++;
    const isLastBatch = next === log.records.length && commit.atUs > loadEndUs;
    if (next === before || isLastBatch) continue; // no case
    const record = log.records[next - 1]!;
    const isAtEnd = (log.records[next]?.write.atUs ?? Infinity) > commit.atUs;
    const lagUs = isAtEnd ? 0 : commit.atUs - record.write.atUs;
    samples.push({ atUs: commit.atUs, lagUs, commit, record });
  }
  return samples;
}
