/**
 * A Kafka node as a program: what a machine runs. It is broker, controller or both (process.roles);
 * each node holds a replica of the metadata log, as voter or as observer. Start: mark of the last
 * shutdown, identity, quorum, roles; what contradicts them is met before anything is changed. Stop:
 * the broker hands over and closes, the quorum steps down, then the mark is written. Whatever the
 * disk refuses ends the process without a mark.
 */

import type { BrokerEpoch } from '../../base/ids.ts';
import { DiskError } from '../../host/disk.ts';
import { type Host, type Program, tryAgainStatus } from '../../host/host.ts';
import type { NodeConfig } from '../config.ts';
import { Controller } from '../controller/controller.ts';
import type { Decider } from '../controller/served.ts';
import { MetadataImage } from '../metadata/image.ts';
import { imageRecords } from '../metadata/image-records.ts';
import { encodeRecord } from '../metadata/records.ts';
import { type Observe, observeNothing } from '../observation.ts';
import { MalformedError } from '../protocol/malformed.ts';
import { Quorum, type QuorumListener } from '../raft/quorum.ts';
import { RefusalError } from '../refusal.ts';
import type { Intercept, OnFailure } from '../rpc/contract.ts';
import { securedHost } from '../security/secured-host.ts';
import { controllerApis } from './apis.ts';
import { BrokerRole } from './broker-role.ts';
import { readFormerShutdown, removeCleanShutdownMark } from './lifecycle/clean-shutdown.ts';
import { heedFindings } from './lifecycle/former-life.ts';
import { openIdentity } from './lifecycle/identity.ts';
import {
  type FoundDirectories,
  formerOfAll,
  foundDirectory,
  markCleanShutdown,
  openDirectories,
} from './lifecycle/log-directories.ts';
import { type Listeners, startListeners } from './listener.ts';
import { MetadataPublisher } from './metadata-publisher.ts';
import { completeRules, type GivenRules, type NodeRules } from './node-rules.ts';
import { requestFailures } from './request-failures.ts';

/** The program of a broker, a controller or both. */
export function kafkaNode(
  config: NodeConfig,
  observe: Observe = observeNothing,
  rules: GivenRules = {},
  intercept: Intercept | null = null,
): Program {
  return (host) => {
    const node = new KafkaNode(host, config, observe, completeRules(rules), intercept);
    node.start();
    return { stop: () => node.stop() };
  };
}

class KafkaNode {
  readonly #host: Host;
  readonly #config: NodeConfig;
  readonly #observe: Observe;
  readonly #rules: NodeRules;
  readonly #intercept: Intercept | null;
  readonly #onFailure: OnFailure;
  readonly #publisher: MetadataPublisher;
  #quorum: Quorum | null = null;
  #controller: Controller | null = null;
  #controllerServer: Listeners | null = null;
  #broker: BrokerRole | null = null;
  #directories: FoundDirectories | null = null;
  #started: Promise<void> = Promise.resolve();
  #stopping = false;

  constructor(
    host: Host,
    config: NodeConfig,
    observe: Observe,
    rules: NodeRules,
    intercept: Intercept | null,
  ) {
    const image = new MetadataImage();
    this.#host = securedHost(host, config, image);
    this.#config = config;
    this.#observe = observe;
    this.#rules = rules;
    this.#intercept = intercept;
    this.#onFailure = requestFailures(host, config.nodeId, observe);
    const ofBroker = config.roles.broker ? rules.broker : undefined;
    this.#publisher = new MetadataPublisher(host, config.nodeId, image, observe, ofBroker);
  }

  start(): void {
    this.#started = this.#start().catch((error: unknown) => this.#fail(error));
  }

  stop(): void {
    this.#end(0, 'shut down');
  }

  /** In good order: so the next process is known to have all that this one had. */
  #end(status: number, reason: string): void {
    if (this.#stopping) return;
    this.#stopping = true;
    this.#close().then(
      () => this.#host.exit(status, reason),
      (error: unknown) => this.#fail(error),
    );
  }

  async #start(): Promise<void> {
    const { disk } = this.#host;
    const { dataDirectory, roles } = this.#config;
    const former = readFormerShutdown(disk, dataDirectory, this.#rules.broker);
    const suspects = heedFindings(this.#host, this.#config, dataDirectory, former.findings ?? []);
    const { directoryId, isNew } = await openIdentity(this.#host, this.#config);
    const first = foundDirectory({ path: dataDirectory, id: directoryId }, former, suspects);
    const { broker: rules } = this.#rules;
    const directories = await openDirectories(this.#host, this.#config, rules, first);
    this.#directories = directories;
    if (this.#stopping) return;
    if (rules.removesMarkAtStart()) await removeCleanShutdownMark(disk, dataDirectory);
    const quorum = Quorum.open({
      host: this.#host,
      config: this.#config,
      directoryId,
      listener: this.#quorumListener(),
      observe: this.#observe,
      rules: this.#rules.raft,
      mustHaveElection: roles.controller && !isNew,
    });
    this.#quorum = quorum;
    if (roles.controller) this.#startController(quorum);
    if (roles.broker) {
      this.#broker = new BrokerRole({
        host: this.#host,
        config: this.#config,
        observe: this.#observe,
        publisher: this.#publisher,
        controllerId: () => quorum.leaderId,
        endpointOf: (node) => quorum.endpoints.endpointOf(node),
        directories,
        rules: this.#rules,
        onFailure: this.#onFailure,
        intercept: this.#intercept,
        halt: (reason) => this.#halt(reason),
        giveUp: (reason) => {
          this.#host.log('error', `node ${this.#config.nodeId} gives up: ${reason}`);
          this.#end(tryAgainStatus, reason);
        },
      });
    }
    quorum.start();
    this.#broker?.start();
  }

  #startController(quorum: Quorum): void {
    const controller = new Controller({
      host: this.#host,
      config: this.#config,
      quorum: () => quorum,
      image: this.#publisher.image,
      rules: this.#rules.controller,
    });
    this.#controller = controller;
    const decider: Decider = {
      decide(request, by) {
        controller.decide(request, by);
        // A single voter may get no fetches. Heartbeats then drive its snapshot deadlines.
        quorum.maintain();
      },
    };
    const options = {
      role: 'controller',
      config: this.#config,
      image: this.#publisher.image,
      served: controllerApis(this.#publisher.image, quorum, decider),
      onFailure: this.#onFailure,
      intercept: this.#intercept,
    } as const;
    this.#controllerServer = startListeners(this.#host, options, (problem) => {
      if (problem !== null) this.#halt(problem);
    });
  }

  #quorumListener(): QuorumListener {
    return {
      onCommitted: (batch) => {
        try {
          this.#publisher.apply(batch);
        } catch (error) {
          this.#fail(error);
          return;
        }
        this.#controller?.onCommitted(batch.lastOffset);
        if (!this.#stopping && batch.lastOffset + 1 >= (this.#quorum?.logEndOffset ?? Infinity))
          this.#broker?.metadataLoaded();
      },
      onSnapshot: (snapshot) => {
        try {
          this.#publisher.load(snapshot);
        } catch (error) {
          this.#fail(error);
          return;
        }
        this.#controller?.onCommitted(snapshot.endOffset - 1);
      },
      snapshotRecords: () => imageRecords(this.#publisher.image).map(encodeRecord),
      onLeading: (epoch) => this.#controller?.onLeading(epoch),
      onNotLeading: () => this.#controller?.onNotLeading(),
      onLeaderChanged: () => this.#broker?.controllerChanged(),
    };
  }

  async #close(): Promise<void> {
    await this.#started;
    const broker = this.#broker;
    if (broker !== null) {
      await broker.drain();
      await broker.stop();
    }
    await this.#quorum?.stop();
    this.#controllerServer?.close();
    const epoch = this.#epochToMark();
    if (epoch !== null) {
      const others = broker?.moreDirectories ?? this.#directories?.found.slice(1) ?? [];
      await markCleanShutdown(this.#host, this.#config, others, epoch);
    }
  }

  /** What the mark of this shutdown is to say; null where there may be none. Logs are closed. */
  #epochToMark(): BrokerEpoch | null {
    const broker = this.#broker;
    // Stopped before any log was opened: they are as the last process left them.
    if (broker === null) {
      const former = this.#directories === null ? null : formerOfAll(this.#directories);
      return former?.clean === true ? former.brokerEpoch : null;
    }
    const outcome = { recovered: broker.recovered, closed: true };
    return this.#rules.broker.mayMarkCleanShutdown(outcome) ? broker.epochToMark : null;
  }

  #halt(reason: string): void {
    this.#host.log('error', `node ${this.#config.nodeId} halts: ${reason}`);
    this.#host.exit(1, reason);
  }

  /**
   * The machine's and the user's faults end the process; a bug of ours surfaces as an exception of
   * an event.
   */
  #fail(error: unknown): void {
    const isExpected =
      error instanceof DiskError ||
      error instanceof RefusalError ||
      error instanceof MalformedError;
    if (isExpected) {
      this.#halt(error.message);
      return;
    }
    this.#host.timers.after(0, () => {
      throw error;
    });
  }
}
