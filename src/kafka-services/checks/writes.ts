/**
 * Verifies that every record that was acknowledged to a service, or to the load, is in its log at
 * the end. It does not verify records that got no response.
 *
 * Only a warning, `lost-by-setting`: a loss under `acks=0`, `acks=1` or unclean leader election.
 */

import { atRisk } from '../../base/mark.ts';
import type { Narrated } from '../../services/findings/findings.ts';
import { addRecord } from '../../services/journey/record.ts';
import { labelOf, Story } from '../../services/story/story.ts';
import type { KafkaContext } from '../context.ts';
import type { ProduceEvent } from '../observe/observed.ts';
import { tellProduce } from '../record-trail.ts';
import type { Targets } from './progress.ts';
import { serviceWritesSurvive } from './properties.ts';

/** `serviceOf` is undefined for a machine of the built-in workload, which has its own checks. */
export function checkWrites(
  context: KafkaContext,
  logs: Targets,
  serviceOf: (machine: string) => string | undefined,
): void {
  const { findings, history, observer } = context;
  const lost = new Map<string, ProduceEvent[]>();
  for (const write of history.observed.of('produce')) {
    const { machine, partition, acks, count } = write;
    const service = serviceOf(machine);
    if (service === undefined || history.incarnations.isDeleted(partition)) continue; // no case
    if (acks !== 0 && (write.outcome !== 'acknowledged' || write.offset < 0)) continue; // no case
    atRisk(serviceWritesSurvive);
    const fate = logs(partition).fateOf(write);
    if (fate !== 'lost' && fate !== 'not-stored') continue; // holds
    const setting = acks === 'all' ? context.whyMayBeLost(partition) : `acks=${acks}`;
    if (setting === null) {
      lost.set(service, [...(lost.get(service) ?? []), write]);
      continue; // reported
    }
    const how = acks === 0 ? 'sent' : 'had acknowledged';
    const message = `a record that ${machine} ${how} for ${partition} is lost, which ${setting} allows`;
    findings.warnings.add('lost-by-setting', service, message, count, setting);
  }
  for (const [service, writes] of lost) {
    const write = writes[0]!;
    const { machine, partition, offset, atUs } = write;
    const tell = (): Narrated => {
      const story = new Story(context);
      story.blame(tellProduce(story, write, labelOf(write.records[0]), offset, 'lost'));
      addRecord(context, story, write);
      const there = logs(partition).records.find((one) => one.offset === offset);
      if (there !== undefined)
        tellProduce(story, there.write, labelOf(there.content), offset, 'committed');
      const times = [atUs, there?.write.atUs ?? context.now()];
      for (const fault of context.disturbances(Math.min(...times), Math.max(...times)).slice(0, 2))
        story.fault(fault);
      return { story };
    };
    const cause = observer.topics.wasAppended(write) ? 'truncated' : 'reused-sequence';
    const count = writes.reduce((sum, one) => sum + one.count, 0);
    const about = { service, cause, machine, partition, offset, count };
    findings.violation(serviceWritesSurvive, about, tell, partition);
  }
}
