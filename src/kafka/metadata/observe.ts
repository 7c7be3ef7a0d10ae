/**
 * Applies a committed record to a node's image and tells an observer what it now says. This is
 * where the facts about metadata become visible: once per node and record, in log order, with the
 * states before and after at hand.
 */

import { type NodeId, noNode, type Offset } from '../../base/ids.ts';
import type { MetadataObservation, Observe, SnapshotLoaded } from '../observation.ts';
import { configResource } from './config-def.ts';
import { storedSettingWarning } from './config-warnings.ts';
import { lostDirectory, lostReplicas } from './directories.ts';
import type { MetadataDelta, MetadataImage } from './image.ts';
import type { MetadataRecord } from './records.ts';
import { type BrokerState, type PartitionState, partitionName } from './state.ts';
import { isThrottleRate } from './throttle-configs.ts';
import { topicConfigs } from './topic-configs.ts';

type PartitionCommitted = Extract<MetadataObservation, { kind: 'partition-committed' }>;
type BrokerCommitted = Extract<MetadataObservation, { kind: 'broker-committed' }>;
type Election = PartitionCommitted['election'];

/** The node `node` applies `record`, which is committed at `offset`. */
export function applyCommitted(
  image: MetadataImage,
  record: MetadataRecord,
  offset: Offset,
  delta: MetadataDelta | null,
  node: NodeId,
  observe: Observe,
): void {
  switch (record.type) {
    case 'partition':
    case 'partition-change': {
      const { topicId, partitionId } = record.body;
      const before = image.partition(topicId, partitionId);
      image.apply(record, offset, delta);
      const after = image.partition(topicId, partitionId);
      if (after !== undefined) observe(partitionCommitted(before, after, offset, node));
      return;
    }
    case 'remove-topic': {
      const topic = image.topicsById.get(record.body.topicId);
      image.apply(record, offset, delta);
      if (topic !== undefined) {
        observe({
          kind: 'topic-committed',
          node,
          offset,
          topicId: topic.id,
          topic: topic.name,
          deleted: true,
        });
      }
      return;
    }
    case 'topic': {
      const { topicId, name } = record.body;
      image.apply(record, offset, delta);
      observe({ kind: 'topic-committed', node, offset, topicId, topic: name, deleted: false });
      return;
    }
    case 'register-broker':
    case 'broker-registration-change': {
      image.apply(record, offset, delta);
      const broker = image.brokers.get(record.body.brokerId);
      if (broker !== undefined) observe(brokerCommitted(broker, offset, node));
      return;
    }
    case 'unregister-broker':
      image.apply(record, offset, delta);
      observe({ kind: 'broker-unregistered', node, offset, broker: record.body.brokerId });
      return;
    case 'config':
      image.apply(record, offset, delta);
      observeSetting(record.body, offset, node, observe);
      return;
    default:
      image.apply(record, offset, delta);
  }
}

/** What `node` reports after it has loaded `image` from a snapshot. */
export function snapshotLoaded(image: MetadataImage, node: NodeId): SnapshotLoaded {
  const offset = image.appliedOffset;
  const brokers = [...image.brokers.values()].map((one) => brokerCommitted(one, offset, node));
  const partitions = [...image.topicsById.values()].flatMap((topic) =>
    topic.partitions.map((one) => partitionCommitted(undefined, one, offset, node)),
  );
  return { kind: 'snapshot-loaded', node, offset, brokers, partitions };
}

function observeSetting(
  { resourceType, resourceName, name, value }: Extract<MetadataRecord, { type: 'config' }>['body'],
  offset: Offset,
  node: NodeId,
  observe: Observe,
): void {
  const warning = value === null ? null : storedSettingWarning(resourceType, name, value);
  if (warning !== null) observe({ kind: 'setting-ignored', node, warning });
  const kind = 'setting-committed';
  if (resourceType === configResource.topic) {
    observe({ kind, node, offset, topic: resourceName, name, value });
  } else if (resourceType === configResource.broker && isThrottleRate(name)) {
    observe({ kind, node, offset, topic: null, broker: resourceName, name, value });
  } else if (resourceType === configResource.broker && resourceName === '') {
    const config = topicConfigs.find(({ broker }) => broker === name);
    if (config !== undefined)
      observe({ kind, node, offset, topic: null, name: config.name, value });
  }
}

function partitionCommitted(
  before: PartitionState | undefined,
  after: PartitionState,
  offset: Offset,
  node: NodeId,
): PartitionCommitted {
  const lost = after.directories.includes(lostDirectory) ? lostReplicas(after) : null;
  return {
    kind: 'partition-committed',
    node,
    offset,
    topicId: after.topicId,
    partition: partitionName(after),
    replicas: after.replicas,
    adding: after.adding,
    removing: after.removing,
    ...(lost !== null && { lost }),
    directories: after.directories,
    isr: after.isr,
    elr: after.elr,
    leader: after.leader,
    leaderEpoch: after.leaderEpoch,
    partitionEpoch: after.partitionEpoch,
    election: before === undefined ? 'none' : electionOf(before, after),
  };
}

/** How `after` came by its leader: read from what the new leader was before. */
export function electionOf(before: PartitionState, after: PartitionState): Election {
  const { leader } = after;
  if (leader === before.leader || leader === noNode) return 'none';
  if (before.isr.includes(leader)) return 'clean';
  if (before.elr.includes(leader)) return 'elr';
  const [lastKnown, ...others] = before.lastKnownElr;
  return lastKnown === leader && others.length === 0 ? 'last-known-leader' : 'unclean';
}

function brokerCommitted(state: BrokerState, offset: Offset, node: NodeId): BrokerCommitted {
  return {
    kind: 'broker-committed',
    node,
    offset,
    broker: state.id,
    brokerEpoch: state.epoch,
    incarnationId: state.incarnationId,
    fenced: state.fenced,
    inControlledShutdown: state.inControlledShutdown,
    logDirs: state.logDirs,
  };
}
