/** Makes a broker's coordinator of transactions, and its way to those of others. */
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { NodeConfig } from '../../config.ts';
import { BrokerChannels } from '../../coordinator/broker-channels.ts';
import { type ControllerRequests, StateTopic } from '../../coordinator/state-topic.ts';
import type { MetadataDelta, MetadataImage } from '../../metadata/image.ts';
import type { Observe } from '../../observation.ts';
import type { ReplicaManager } from '../../replication/replica-manager.ts';
import { TransactionCoordinator } from '../../transaction/coordinator.ts';
import { transactionsTopicPlan } from '../../transaction/transactions-topic.ts';
import { Verifier } from '../../transaction/verifier.ts';
import type { NodeRules } from '../node-rules.ts';
import type { ProducerIds } from './producer-ids.ts';

export interface TransactionParts {
  readonly host: Host;
  readonly config: NodeConfig;
  readonly rules: NodeRules;
  readonly observe: Observe;
  readonly image: MetadataImage;
  readonly controller: ControllerRequests;
  readonly replicas: ReplicaManager;
  readonly producerIds: ProducerIds;
}

export interface Transactions {
  readonly coordinator: TransactionCoordinator;
  readonly verifier: Verifier;
  readonly onMetadata: (delta: MetadataDelta) => void;
  readonly close: () => void;
}

export function transactionsOf(parts: TransactionParts): Transactions {
  const { config, controller, host, image, observe, producerIds, replicas, rules } = parts;
  const { nodeId: node, settings } = config;
  const timeoutUs = msToMicros(settings.requestTimeoutMs);
  const topic = new StateTopic(host, transactionsTopicPlan(settings), controller, timeoutUs);
  // A marker waits until it is replicated: a question must not wait behind it.
  const markers = new BrokerChannels(host, image, `broker-${node}-markers`);
  const questions = new BrokerChannels(host, image, `broker-${node}-transactions`);
  const environment = {
    host,
    node,
    settings,
    rules: rules.transaction,
    replicas,
    observe,
    markers: { host, image, channels: markers, rules: rules.transaction, timeoutUs },
    takeProducerId: (done: (code: number, id: number) => void) => producerIds.take(done),
  };
  const coordinator = new TransactionCoordinator(environment, image, topic);
  const verifier = new Verifier(questions, coordinator, host.clock, settings);
  return {
    coordinator,
    verifier,
    onMetadata(delta) {
      markers.onMetadata(delta);
      questions.onMetadata(delta);
    },
    close() {
      markers.close();
      questions.close();
    },
  };
}
