/** All groups as coordinators have shown them, and who has coordinated them. */
import { getOrCreate } from '../../../base/collections.ts';
import type { Micros } from '../../../base/ids.ts';
import { topicOf } from '../incarnations.ts';
import { type ClusterEvent, type Handlers, isOf, type SeenOf } from '../seen.ts';
import { Coordinators } from './coordinators.ts';
import { GroupLog, type KeptKind, type SeenKept } from './group-log.ts';

const kept: ReadonlySet<string> = new Set<KeptKind>([
  'offset-committed',
  'group-generation',
  'group-epoch',
  'member-subscribed',
  'member-target',
  'member-assigned',
  'targets-set',
]);

/** Whether it tells of a record of a group. */
export function isKept(seen: ClusterEvent): seen is SeenKept {
  return kept.has(seen.observation.kind);
}

/** Hears of records before they are taken in, and of coordinators that have loaded. */
export interface GroupWatch {
  record?(log: GroupLog, seen: SeenKept, logs: GroupLogs): void;
  loaded?(logs: GroupLogs, seen: SeenOf<'groups-loaded'>): void;
}

export class GroupLogs {
  readonly coordinators = new Coordinators();
  /**
   * Names of topics that were deleted: another topic may have come by that name. Their ids too, by
   * which a coordinator calls one that is gone.
   */
  readonly deletedTopics = new Set<string>();
  /** By name, when a topic of that name was first deleted. */
  readonly deletedUs = new Map<string, Micros>();
  readonly #formerNames = new Map<string, string>();
  readonly #groups = new Map<string, GroupLog>();
  readonly #watches: readonly GroupWatch[];

  constructor(watches: readonly GroupWatch[] = []) {
    this.#watches = watches;
  }

  get all(): IterableIterator<GroupLog> {
    return this.#groups.values();
  }

  find(group: string): GroupLog | undefined {
    return this.#groups.get(group);
  }

  /** As it was called while its topic was there, where a coordinator tells of it by the id. */
  named(partition: string): string {
    const topic = topicOf(partition);
    const name = this.#formerNames.get(topic);
    return name === undefined ? partition : `${name}${partition.slice(topic.length)}`;
  }

  /** All else concerns no group; that a process opens logs tells that its former one is over. */
  readonly on: Handlers = Object.fromEntries(
    [
      'log-opened',
      'groups-loaded',
      'groups-unloaded',
      'topic-committed',
      'partition-committed',
      'snapshot-loaded',
      ...kept,
    ].map((kind) => [kind, (seen: ClusterEvent) => this.#take(seen)]),
  );

  #take(seen: ClusterEvent): void {
    this.coordinators.observe(seen);
    if (isOf(seen, 'groups-loaded')) for (const watch of this.#watches) watch.loaded?.(this, seen);
    if (isOf(seen, 'topic-committed') && seen.observation.deleted) {
      const { topic, topicId } = seen.observation;
      this.deletedTopics.add(topic).add(topicId);
      if (!this.deletedUs.has(topic)) this.deletedUs.set(topic, seen.atUs);
      this.#formerNames.set(topicId, topic);
    }
    if (!isKept(seen)) return;
    const { at, coordinator, group } = seen.observation;
    const log = getOrCreate(this.#groups, group, () => new GroupLog(group, coordinator));
    for (const watch of this.#watches) watch.record?.(log, seen, this);
    if (isOf(seen, 'offset-committed')) log.tell(seen);
    const before = log.before(seen);
    if (before === null || before.observation.at < at) log.take(seen);
  }
}
