/**
 * Verifies that a service commits no offset beyond the records that it was delivered, or beyond an
 * offset that a broker told it to start from. It does not verify that the records were handled.
 */

import type { Offset } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import type { Narrated } from '../../services/findings/findings.ts';
import { addRecord } from '../../services/journey/record.ts';
import { Story } from '../../services/story/story.ts';
import type { KafkaContext } from '../context.ts';
import type { CommitEvent, DeliveryEvent } from '../observe/observed.ts';
import { isStored, tellCommit } from '../record-trail.ts';
import type { KafkaFacts } from '../steps.ts';
import { offsetSetByTool } from './excuses.ts';
import { serviceCommitsDelivered } from './properties.ts';

export function checkCommits(context: KafkaContext): void {
  const { history, observer } = context;
  const { processes, startOffsets } = observer;
  const keyOf = (service: string, partition: string): string => `${service} ${partition}`;
  const fetched = new Set(
    processes.all.flatMap(({ service, positions }) =>
      [...positions.keys()].map((partition) => keyOf(service, partition)),
    ),
  );
  const limits = new Map<string, Offset>();
  const raise = (key: string, offset: Offset): void =>
    void limits.set(key, Math.max(offset, limits.get(key) ?? 0));
  const lastDeliveries = new Map<string, DeliveryEvent>();
  const reported = new Set<string>();
  let nextStart = 0;
  for (const event of history.observed.events) {
    if (event.is !== 'delivery' && event.is !== 'commit') continue; // no case
    const service = processes.of(event)?.service;
    if (service === undefined) continue; // no case
    for (; (startOffsets[nextStart]?.atUs ?? Infinity) <= event.atUs; nextStart++) {
      const start = startOffsets[nextStart]!;
      raise(keyOf(start.service, start.partition), start.offset);
    }
    const key = keyOf(service, event.partition);
    if (event.is === 'delivery') {
      raise(key, event.to);
      lastDeliveries.set(key, event);
      continue; // no case
    }
    // A broker refuses the acknowledgement of a record that the member has not acquired.
    if (event.acknowledgement || !isStored(event) || reported.has(service)) continue; // no case
    if (fetched.has(key)) atRisk(serviceCommitsDelivered);
    const end = limits.get(key) ?? 0;
    if (event.offset <= end) continue; // holds
    if (!fetched.has(key)) {
      const message = `${event.machine} set offset ${event.offset} of ${event.partition}, which it does not read`;
      context.findings.warnings.add(offsetSetByTool, service, message);
      continue; // reported
    }
    reported.add(service);
    report(context, { service, end, commit: event, delivery: lastDeliveries.get(key) });
  }
}

interface Overshoot {
  readonly service: string;
  readonly end: Offset;
  readonly commit: CommitEvent;
  readonly delivery: DeliveryEvent | undefined;
}

function report(context: KafkaContext, { service, end, commit, delivery }: Overshoot): void {
  const { machine, partition, offset } = commit;
  const tell = (): Narrated => {
    const story = new Story(context);
    if (delivery)
      story.add<KafkaFacts>(delivery, {
        did: 'receive',
        partition,
        offset: delivery.to - 1,
        times: 1,
      });
    story.blame(tellCommit(story, commit));
    addRecord(context, story, commit, commit.atUs);
    return { story };
  };
  const about = { service, cause: 'beyond-delivered', machine, partition, offset, end };
  context.findings.violation(serviceCommitsDelivered, about, tell);
}
