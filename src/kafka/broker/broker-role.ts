/**
 * What makes a node a broker: its replicas, its registration and the listener for clients and
 * followers. Order at start: logs are opened, the broker registers, catches up with the metadata,
 * takes on its replicas, listens, and only then asks to be unfenced. Order at a stop: leaderships
 * are handed over, the listener closes, the logs are flushed and closed.
 */

import type { BrokerEpoch, Micros, NodeId } from '../../base/ids.ts';
import { mark } from '../../base/mark.ts';
import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { NodeConfig } from '../config.ts';
import { StateTopic } from '../coordinator/state-topic.ts';
import type { GroupCoordinator } from '../group/coordinator.ts';
import { offsetsTopicPlan } from '../group/offsets-topic.ts';
import {
  coordinatorClientId,
  offsetsTopic,
  transactionsTopic,
} from '../metadata/internal-topics.ts';
import type { Observe } from '../observation.ts';
import { alterPartitionApi } from '../protocol/apis/56-alter-partition.ts';
import { assignReplicasToDirsApi } from '../protocol/apis/73-assign-replicas-to-dirs.ts';
import type { ControllerLink } from '../replication/contract.ts';
import type { LogDirectory } from '../replication/directories/replica-store.ts';
import { ReplicaManager } from '../replication/replica-manager.ts';
import type { Intercept, OnFailure } from '../rpc/contract.ts';
import { brokerApis } from './apis.ts';
import { AutoCreation } from './auto-creation.ts';
import { ControllerChannel, type ControllerChannelOptions } from './controller-channel.ts';
import { groupCoordinator } from './coordination/group-coordination.ts';
import { ProducerIds } from './coordination/producer-ids.ts';
import type { Shares } from './coordination/share-coordination.ts';
import { createShares } from './coordination/share-coordination.ts';
import { type Transactions, transactionsOf } from './coordination/transaction-coordination.ts';
import { FetchSessions } from './fetch/fetch-sessions.ts';
import { Forwarder } from './forwarder.ts';
import { firstHeldBack } from './holding-back.ts';
import type { FormerShutdown } from './lifecycle/clean-shutdown.ts';
import { BrokerLifecycle } from './lifecycle/lifecycle.ts';
import { type FoundDirectories, formerOfAll } from './lifecycle/log-directories.ts';
import { type Listeners, startListeners } from './listener.ts';
import type { MetadataPublisher } from './metadata-publisher.ts';
import type { NodeRules } from './node-rules.ts';

export interface BrokerRoleOptions {
  readonly host: Host;
  readonly config: NodeConfig;
  readonly observe: Observe;
  readonly publisher: MetadataPublisher;
  /** The active controller as far as the quorum tells, −1 when it does not. */
  readonly controllerId: () => NodeId;
  readonly endpointOf: ControllerChannelOptions['endpointOf'];
  /** The data directory first. */
  readonly directories: FoundDirectories;
  readonly rules: NodeRules;
  /** Told of requests whose handling threw. */
  readonly onFailure: OnFailure;
  readonly intercept: Intercept | null;
  /** Ends the process: this broker cannot be what it should. */
  readonly halt: (reason: string) => void;
  /** Ends it in good order: nobody takes this broker in. */
  readonly giveUp: (reason: string) => void;
}

/** For one attempt to connect to a controller; an attempt that hangs must not cost a session. */
const connectTimeoutUs: Micros = 2_000_000;

export class BrokerRole {
  readonly #options: BrokerRoleOptions;
  /** How the last process ended. */
  readonly #former: FormerShutdown;
  readonly #heartbeats: ControllerChannel;
  readonly #alterations: ControllerChannel;
  readonly #forwarding: ControllerChannel;
  readonly #lifecycle: BrokerLifecycle;
  readonly #coordinating: ControllerChannel;
  readonly #replicas: ReplicaManager;
  readonly #groups: GroupCoordinator;
  readonly #shares: Shares;
  readonly #producerIds: ProducerIds;
  readonly #transactions: Transactions;
  #server: Listeners | null = null;
  /** Partitions that have less here than they had. */
  #incomplete: ReadonlySet<string> = new Set();
  #recovered = false;
  #hasReplicas = false;
  #isListening = false;
  #hasAsked = false;
  /** The partition for whose sake it was last said that we stay fenced. */
  #heldBack: string | null = null;

  constructor(options: BrokerRoleOptions) {
    const { host, config, directories, rules } = options;
    const { nodeId, settings } = config;
    this.#options = options;
    const former = formerOfAll(directories);
    this.#former = former;
    const halfSessionUs = Math.ceil(msToMicros(settings.brokerSessionTimeoutMs) / 2);
    const requestTimeoutUs = msToMicros(settings.requestTimeoutMs);
    this.#heartbeats = this.#channel(`broker-${nodeId}-heartbeat`, halfSessionUs);
    this.#alterations = this.#channel(`broker-${nodeId}-alter-partition`, halfSessionUs);
    this.#forwarding = this.#channel(`broker-${nodeId}-forwarding`, requestTimeoutUs);
    this.#coordinating = this.#channel(coordinatorClientId(nodeId), requestTimeoutUs);
    this.#lifecycle = new BrokerLifecycle({
      host,
      config,
      channel: this.#heartbeats,
      directories: () => this.#replicas.directories.ids,
      previousBrokerEpoch: () => rules.broker.previousBrokerEpoch(this.#hasAll, former.brokerEpoch),
      currentMetadataOffset: () => options.publisher.image.appliedOffset,
      onCaughtUp: () => this.#serve(),
      onRegistrationTimeout: () => options.giveUp('no controller registered this broker in time'),
      onDirectoryTimeout: () =>
        options.halt('no controller heard of a failed log directory in time'),
    });
    const { incarnationId } = this.#lifecycle;
    options.observe({ kind: 'broker-begun', node: nodeId, incarnationId });
    this.#replicas = new ReplicaManager({
      host,
      config,
      controller: linkOver(this.#alterations, requestTimeoutUs),
      directories: directories.found,
      missingDirectories: directories.missing,
      onDirectoryFailed: () => this.#lifecycle.directoryFailed(),
      brokerEpoch: () => this.#lifecycle.brokerEpoch,
      observe: options.observe,
      rules: rules.replication,
      logRules: rules.log,
      onFailure: options.onFailure,
    });
    const topic = new StateTopic(
      host,
      offsetsTopicPlan(settings),
      this.#coordinating,
      requestTimeoutUs,
    );
    const { observe, publisher } = options;
    const { image } = publisher;
    const replicas = this.#replicas;
    const controller = this.#coordinating;
    const shares = createShares({ host, config, image, controller, replicas, rules: rules.share });
    this.#shares = shares;
    this.#groups = groupCoordinator({
      host,
      config,
      rules,
      observe,
      image,
      topic,
      replicas,
      shares,
    });
    this.#replicas.onLeaderships(offsetsTopic, this.#groups);
    this.#producerIds = new ProducerIds(
      this.#forwarding,
      nodeId,
      () => this.#lifecycle.brokerEpoch,
      requestTimeoutUs,
    );
    this.#transactions = transactionsOf({
      host,
      config,
      rules,
      observe,
      image,
      controller: this.#coordinating,
      replicas,
      producerIds: this.#producerIds,
    });
    this.#replicas.onLeaderships(transactionsTopic, this.#transactions.coordinator);
  }

  /**
   * For the mark of a clean shutdown: the registration under which these logs stand. A process that
   * was never registered has changed nothing in them.
   */
  get epochToMark(): BrokerEpoch {
    const { brokerEpoch } = this.#lifecycle;
    if (brokerEpoch !== -1) return brokerEpoch;
    return this.#hasAll ? this.#former.brokerEpoch : -1;
  }

  /** Log directories beside the data directory that can be relied on. */
  get moreDirectories(): readonly LogDirectory[] {
    return this.#replicas.directories.all.slice(1).filter(({ hasFailed }) => !hasFailed);
  }

  /** All logs were opened and recovered. */
  get recovered(): boolean {
    return this.#recovered;
  }

  /** Throws a DiskError. */
  start(): void {
    const { directories, host } = this.#options;
    this.#incomplete = this.#replicas.load(directories.found.map(({ logs }) => logs));
    this.#recovered = true;
    if (this.#former.findings !== null && !this.#hasAll) {
      host.log('warn', 'the last shutdown counts as unclean: not all is as it left it');
    }
    this.#lifecycle.start();
  }

  /** The logs are as a clean shutdown left them: nothing was lost since. */
  get #hasAll(): boolean {
    return this.#former.clean && this.#incomplete.size === 0;
  }

  /** All of this node's metadata log is committed and applied. */
  metadataLoaded(): void {
    if (!this.#hasReplicas && this.#recovered && !this.#options.rules.broker.awaitsRegistration())
      this.#takeOnReplicas();
  }

  controllerChanged(): void {
    for (const channel of this.#channels) channel.controllerChanged();
  }

  get #channels(): readonly ControllerChannel[] {
    return [this.#heartbeats, this.#alterations, this.#forwarding, this.#coordinating];
  }

  /** Hands the leaderships over, for as long as controlled.shutdown.timeout.ms allows. */
  drain(): Promise<void> {
    const { host, config } = this.#options;
    this.#replicas.beginShutdown();
    return new Promise((resolve) => {
      const timeoutUs = msToMicros(config.settings.controlledShutdownTimeoutMs);
      const timer = host.timers.after(timeoutUs, () => {
        mark('shutdown-without-leave');
        host.log('warn', `broker ${config.nodeId} goes without the controller's leave`);
        resolve();
      });
      this.#lifecycle.drain(() => {
        timer.cancel();
        resolve();
      });
    });
  }

  /** Rejects with a DiskError when a log could not be flushed. */
  async stop(): Promise<void> {
    this.#lifecycle.stop();
    this.#options.publisher.stop();
    this.#server?.close();
    for (const channel of this.#channels) channel.close();
    this.#transactions.close();
    this.#shares.channels.close();
    await this.#replicas.shutdown();
  }

  /**
   * The metadata is recent: take on the replicas it names, then listen, then ask for leaderships.
   */
  #serve(): void {
    const { host, config, publisher, halt, onFailure, intercept } = this.#options;
    const { settings } = config;
    this.#takeOnReplicas();
    const withinUs = msToMicros(settings.requestTimeoutMs);
    const served = brokerApis({
      host,
      config,
      image: publisher.image,
      replicas: this.#replicas,
      groups: this.#groups,
      shares: this.#shares,
      fetchSessions: new FetchSessions({
        slots: settings.maxIncrementalFetchSessionCacheSlots,
        nowUs: () => host.clock.monotonicUs(),
        generate: (bound) => host.random.stream('fetch-sessions').int(bound),
      }),
      forwarder: new Forwarder(this.#forwarding, withinUs),
      autoCreation: new AutoCreation(host, this.#forwarding, withinUs),
      producerIds: this.#producerIds,
      transactions: this.#transactions.coordinator,
      verifier: this.#transactions.verifier,
    });
    const options = {
      role: 'broker',
      config,
      image: publisher.image,
      served,
      onFailure,
      intercept,
    } as const;
    this.#server = startListeners(host, options, (problem) => {
      if (problem !== null) halt(problem);
      this.#isListening = problem === null;
      this.#askToUnfence();
    });
  }

  #takeOnReplicas(): void {
    const { publisher } = this.#options;
    if (this.#hasReplicas) return;
    this.#hasReplicas = true;
    publisher.subscribe((image, delta) => {
      this.#replicas.onMetadata(image, delta);
      this.#askToUnfence();
    });
    publisher.subscribe((_, delta) => this.#groups.onMetadata(delta));
    publisher.subscribe((_, delta) => this.#transactions.onMetadata(delta));
    publisher.subscribe((_, delta) => {
      this.#shares.channels.onMetadata(delta);
      this.#shares.sessions.onMetadata();
    });
    publisher.start();
  }

  /** At most once, as soon as it serves and nothing speaks against its leading. */
  #askToUnfence(): void {
    if (!this.#isListening || this.#hasAsked) return;
    const { config, host, publisher } = this.#options;
    const { nodeId, settings } = config;
    const heldBack = firstHeldBack(publisher.image, settings, nodeId, this.#incomplete);
    if (heldBack === null) {
      this.#hasAsked = true;
      this.#lifecycle.readyToUnfence();
    } else if (heldBack !== this.#heldBack) {
      this.#heldBack = heldBack;
      mark('held-back');
      host.log(
        'error',
        `broker ${nodeId} stays fenced: it is the last known leader of ${heldBack}, whose files ` +
          'are damaged here, and would cut the other replicas. Restore the files; or set ' +
          'unclean.leader.election.enable=true for the topic while a replica that has more is up',
      );
    }
  }

  #channel(clientId: string, attemptTimeoutUs: Micros): ControllerChannel {
    const { host, controllerId, endpointOf } = this.#options;
    return new ControllerChannel({
      host,
      clientId,
      endpointOf,
      controllerId,
      attemptTimeoutUs,
      connectTimeoutUs,
    });
  }
}

const linkOver = (channel: ControllerChannel, withinUs: Micros): ControllerLink => ({
  alterPartition: (request, done) => channel.send(alterPartitionApi, 3, request, withinUs, done),
  assignDirectories: (request, done) =>
    channel.send(assignReplicasToDirsApi, 0, request, withinUs, done),
});
