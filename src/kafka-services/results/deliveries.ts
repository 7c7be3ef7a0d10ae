/** How often the processor was delivered a record, and when it was done with it. */

import { prefixLength } from '../../base/collections.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import type { Targets } from '../checks/progress.ts';
import type { KafkaContext } from '../context.ts';
import { type CommitEvent, covers, isFinal } from '../observe/observed.ts';
import { groupsOf, type Input } from './model.ts';

export class Deliveries {
  /** By partition and offset: the deliveries to each service, and the time of the last. */
  readonly #delivered = new Map<string, { counts: Map<string, number>; lastUs: number }>();
  /** By partition, the commits of each group. */
  readonly #commits = new Map<string, CommitEvent[][]>();

  constructor({ history, observer }: KafkaContext) {
    const serviceOf = (event: EventOrigin): string | undefined =>
      observer.processes.of(event)?.service;
    for (const event of history.observed.of('delivery')) {
      const service = serviceOf(event);
      if (service === undefined) continue;
      for (let offset = event.from; offset < event.to; offset++) {
        const place = `${event.partition} ${offset}`;
        const counts = this.#delivered.get(place)?.counts ?? new Map<string, number>();
        counts.set(service, (counts.get(service) ?? 0) + 1);
        this.#delivered.set(place, { counts, lastUs: event.atUs });
      }
    }
    const commits = history.observed
      .of('commit')
      .filter((one) => one.outcome === 'acknowledged' && isFinal(one) && serviceOf(one));
    for (const [partition, own] of groupsOf(commits, (one) => one.partition))
      this.#commits.set(partition, [...groupsOf(own, ({ group }) => group).values()]);
  }

  of(partition: string, offset: number): Pick<Input, 'doneUs' | 'redeliveries'> {
    const delivered = this.#delivered.get(`${partition} ${offset}`);
    if (delivered === undefined) return { doneUs: Infinity, redeliveries: 0 };
    const times = this.#commits.get(partition)?.map((commits) => {
      let at = prefixLength(commits, ({ atUs }) => atUs < delivered.lastUs);
      while (at < commits.length && !covers(commits[at]!, offset)) at++;
      return commits[at]?.respondedUs ?? Infinity;
    });
    return {
      doneUs: Math.max(...(times ?? [Infinity])),
      redeliveries: Math.max(...delivered.counts.values()) - 1,
    };
  }

  /** By key, the redeliveries from the other topics that a service both writes and consumes. */
  relayed(
    { observer }: KafkaContext,
    logs: Targets,
    except: readonly string[],
  ): Map<string, number> {
    const counts = new Map<string, number>();
    for (const [partition, groups] of this.#commits) {
      if (except.includes(groups[0]![0]!.topic)) continue;
      const readers = groups.map(([first]) => observer.processes.of(first!)!.service);
      for (const {
        content: { key },
        offset,
        write,
      } of logs(partition).records) {
        if (key === null || !readers.includes(observer.processes.of(write)?.service ?? ''))
          continue;
        const bare = key.replace(/^"(.*)"$/, '$1');
        counts.set(bare, (counts.get(bare) ?? 0) + this.of(partition, offset).redeliveries);
      }
    }
    return counts;
  }
}
