/**
 * The metrics of a live cluster, one object each. The names are those of kafka_exporter and of the
 * usual JMX exporter rules, so that existing dashboards and alerts apply.
 */
import type { NodeId } from '../../base/ids.ts';
import type { CommittedPartition } from '../../kafka-suite/model/cluster-view.ts';
import type { ClusterState } from '../state.ts';
import type { NodeSample } from './node-meter.ts';

export interface Scrape {
  readonly state: ClusterState;
  readonly partitions: readonly CommittedPartition[];
  /** Of the nodes that responded. */
  readonly samples: ReadonlyMap<NodeId, NodeSample>;
}

type Labels = Readonly<Record<string, string | number>>;
type Series = readonly [labels: Labels, value: number];

export interface Family {
  /** A name that ends in `_total` is a counter, any other a gauge. */
  readonly name: string;
  readonly help: string;
  readonly series: (scrape: Scrape) => readonly Series[];
}

const family = (name: string, help: string, series: Family['series']): Family => ({
  name,
  help,
  series,
});

function partitionLabels(name: string): Labels {
  const dash = name.lastIndexOf('-');
  return { topic: name.slice(0, dash), partition: name.slice(dash + 1) };
}

const total = (value: (scrape: Scrape) => number) => (scrape: Scrape) =>
  [[{}, value(scrape)]] as const;

const count = (holds: (partition: CommittedPartition) => boolean) =>
  total(({ partitions }) => partitions.filter(holds).length);

const perPartition = (value: (partition: CommittedPartition) => number) => (scrape: Scrape) =>
  scrape.partitions.map((one): Series => [partitionLabels(one.partition), value(one)]);

const perNode = (value: (sample: NodeSample) => number) => (scrape: Scrape) =>
  [...scrape.samples].map(([id, sample]): Series => [{ id }, value(sample)]);

/** Replicas that a reassignment is still adding do not count, as in Kafka. */
const isUnderReplicated = ({ replicas, adding, isr }: CommittedPartition): boolean =>
  isr.length < replicas.length - adding.length;

/** The leaders' replicas, by partition. */
function leaders({ partitions, samples }: Scrape): Map<string, NodeSample['replicas'][number]> {
  const states = new Map(partitions.map((state) => [state.partition, state]));
  const led = [...samples].flatMap(([id, { replicas }]) =>
    replicas.filter(({ partition, topicId }) => {
      const state = states.get(partition);
      return state?.leader === id && state.topicId === topicId;
    }),
  );
  return new Map(led.map((replica) => [replica.partition, replica]));
}

const ofLeaders = (field: 'start' | 'highWatermark') => (scrape: Scrape) =>
  [...leaders(scrape)].map(([name, replica]): Series => [partitionLabels(name), replica[field]]);

/** During a change of coordinator two nodes may report a group, and a series must be unique. */
function committed({ samples }: Scrape) {
  const all = [...samples.values()].flatMap((sample) => sample.committed);
  return [...new Map(all.map((one) => [`${one.partition} ${one.group}`, one])).values()].map(
    (one) => ({ ...one, labels: { consumergroup: one.group, ...partitionLabels(one.partition) } }),
  );
}

function lags(scrape: Scrape): Series[] {
  const ends = leaders(scrape);
  return committed(scrape).flatMap(({ labels, partition, offset }): Series[] => {
    const end = ends.get(partition)?.highWatermark;
    return end === undefined ? [] : [[labels, Math.max(0, end - offset)]];
  });
}

export const families: readonly Family[] = [
  family(
    'kafka_brokers',
    'Brokers that are serving',
    total(({ state }) => state.brokers.filter(({ isServing }) => isServing).length),
  ),
  family('kafka_broker_up', '1 if the broker is serving', ({ state }) =>
    state.brokers.map(({ id, isServing }) => [{ id }, Number(isServing)]),
  ),
  family(
    'kafka_controller_kafkacontroller_activecontrollercount',
    '1 on the active controller',
    perNode(({ isActiveController }) => Number(isActiveController)),
  ),
  family(
    'kafka_controller_kafkacontroller_offlinepartitionscount',
    'Partitions without a leader',
    count(({ leader }) => leader < 0),
  ),
  family(
    'kafka_server_replicamanager_underreplicatedpartitions',
    'Partitions with a replica outside the ISR',
    count(isUnderReplicated),
  ),
  family(
    'kafka_server_replicamanager_reassigningpartitions',
    'Partitions that are being reassigned',
    count(({ adding, removing }) => adding.length + removing.length > 0),
  ),
  family(
    'kafka_topic_partition_leader',
    'The id of the leader, or -1',
    perPartition(({ leader }) => leader),
  ),
  family(
    'kafka_topic_partition_replicas',
    'The number of replicas',
    perPartition(({ replicas }) => replicas.length),
  ),
  family(
    'kafka_topic_partition_in_sync_replica',
    'The size of the ISR',
    perPartition(({ isr }) => isr.length),
  ),
  family(
    'kafka_topic_partition_under_replicated_partition',
    '1 if a replica is outside the ISR',
    perPartition((partition) => Number(isUnderReplicated(partition))),
  ),
  family('kafka_topic_partition_oldest_offset', 'The log start offset', ofLeaders('start')),
  family('kafka_topic_partition_current_offset', 'The high watermark', ofLeaders('highWatermark')),
  family('kafka_consumergroup_members', 'The number of members', ({ state }) =>
    state.groups.map(({ name, members }) => [{ consumergroup: name }, members]),
  ),
  family('kafka_consumergroup_current_offset', 'The committed offset', (scrape) =>
    committed(scrape).map(({ labels, offset }) => [labels, offset]),
  ),
  family('kafka_consumergroup_lag', 'The high watermark minus the committed offset', lags),
  family('kafka_network_requestmetrics_requests_total', 'Requests, by API', ({ samples }) =>
    [...samples].flatMap(([id, { requests }]) =>
      Object.entries(requests).map(([request, value]): Series => [{ id, request }, value]),
    ),
  ),
  family(
    'kafka_server_brokertopicmetrics_bytesin_total',
    'Bytes of records in Produce requests',
    perNode(({ bytesIn }) => bytesIn),
  ),
  family(
    'kafka_server_brokertopicmetrics_bytesout_total',
    'Bytes of records in Fetch responses to clients',
    perNode(({ bytesOut }) => bytesOut),
  ),
];
