/**
 * What the checks know about logs, processes, metadata, leaders and groups. It is built from events
 * and disks, never from a broker's state, and it reports nothing.
 */

import type { NodeId } from '../../base/ids.ts';
import { Channel } from '../../harness/check/channel.ts';
import { defaultTopicSettings, type TopicSettings } from '../../kafka/config.ts';
import { CommittedSettings } from './committed-settings.ts';
import { DeposedLeaders } from './deposed.ts';
import { Elections } from './elections.ts';
import type { KafkaEvents } from './events.ts';
import { observationsTo } from './events.ts';
import { DeposedResponses } from './groups/deposed-responses.ts';
import { GroupLogs } from './groups/group-logs.ts';
import { type NodeFacts, ServedGroups } from './groups/served/served-groups.ts';
import type { Incarnations } from './incarnations.ts';
import { Lives } from './lives.ts';
import { Markers } from './markers.ts';
import { MetadataCopies } from './metadata-copies.ts';
import { ClusterLogs } from './partition-logs.ts';
import { Standing } from './standing.ts';
import type { Storage } from './stored/storage.ts';
import { Throttles } from './throttles.ts';

export class ClusterModel {
  readonly logs: ClusterLogs;
  readonly lives = new Lives();
  readonly copies = new MetadataCopies();
  readonly throttles = new Throttles();
  readonly markers = new Markers();
  readonly standing: Standing;
  readonly deposed: DeposedLeaders;
  readonly groups: GroupLogs;
  readonly settings: CommittedSettings;
  readonly elections: Elections;
  readonly served: ServedGroups;
  readonly deposedResponses: DeposedResponses;

  /** It must subscribe before the checks, which expect it to know each event already. */
  constructor(
    events: Channel<KafkaEvents>,
    incarnations: Incarnations,
    storage: Storage,
    nodes: NodeFacts,
    defaults: TopicSettings = defaultTopicSettings,
    /** False for nodes in real time, whose sessions and timers cannot be followed. */
    followsCoordinators = true,
  ) {
    this.settings = new CommittedSettings(defaults);
    this.elections = new Elections(incarnations, this.settings);
    this.logs = new ClusterLogs(incarnations, storage);
    this.standing = new Standing(incarnations);
    this.deposed = new DeposedLeaders(incarnations);
    this.groups = new GroupLogs([
      {
        record: (...event) => events.emit('group record', event),
        loaded: (...event) => events.emit('groups loading', event),
      },
    ]);
    this.served = new ServedGroups(
      followsCoordinators ? events : new Channel(),
      this.groups,
      nodes,
    );
    events.subscribe({ 'receive OffsetCommit': (one) => this.served.overtaken.received(one) });
    this.deposedResponses = new DeposedResponses(events, this.groups);
    const { logs, lives, copies, standing, deposed, groups, settings, elections } = this;
    for (const part of [logs, lives, copies, standing, deposed, groups, settings, elections])
      events.subscribe(observationsTo(part));
    events.subscribe(observationsTo(this.throttles));
    events.subscribe(observationsTo(this.markers));
    events.subscribe({ 'node started': ({ node, former }) => lives.started(node, former) });
  }

  /** A partition whose given leader holds uncommitted records; null if there is none. */
  uncommitted(leaders: Iterable<readonly [partition: string, leader: NodeId]>): string | null {
    for (const [partition, leader] of leaders) {
      const logs = this.logs.find(partition);
      if (logs === undefined) continue;
      // After a loss the committed log may end inside a batch of the leader's: its own mark counts.
      const { end, highWatermark } = logs.replica(leader);
      if (end > Math.max(logs.committed.end, highWatermark)) return partition;
    }
    return null;
  }
}
