/** All Kafka checks without a cluster: a test or benchmark supplies the events and the history. */

import type { Micros, NodeId } from '../../../src/base/ids.ts';
import { countRisksIn } from '../../../src/base/mark.ts';
import { Channel } from '../../../src/harness/check/channel.ts';
import { foldConsequences } from '../../../src/harness/check/fold.ts';
import { CheckRunner } from '../../../src/harness/check/runner.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { caseOf, createChecks } from '../../../src/kafka-suite/checks/all.ts';
import type { Case, OwnChecks } from '../../../src/kafka-suite/checks/contract.ts';
import type { LiveNode } from '../../../src/kafka-suite/checks/controller/at-rest.ts';
import type { CheckContext, Ending } from '../../../src/kafka-suite/checks/definition.ts';
import { promisesOf, reportUnder } from '../../../src/kafka-suite/checks/guaranteed.ts';
import type { Guarantees } from '../../../src/kafka-suite/config/guarantees.ts';
import { nodeSettings } from '../../../src/kafka-suite/config/settings.ts';
import type { History } from '../../../src/kafka-suite/history/history.ts';
import { ClusterModel } from '../../../src/kafka-suite/model/cluster-model.ts';
import type { KafkaEvents } from '../../../src/kafka-suite/model/events.ts';
import { Incarnations } from '../../../src/kafka-suite/model/incarnations.ts';
import { exactTime } from '../../../src/kafka-suite/model/node-time.ts';
import { noStorage, type Storage } from '../../../src/kafka-suite/model/stored/storage.ts';
import type { ProcessEnd } from '../../../src/sim/machine.ts';
import type { Violation } from '../../../src/trial/checks/contract.ts';
import { properties } from '../../../src/trial/checks/registry.ts';

export interface CheckOptions
  extends Partial<Pick<CheckContext, 'timeouts' | 'deletableBelow' | 'momentOf' | 'nodes'>> {
  readonly storage?: Storage;
  readonly incarnations?: Incarnations;
  readonly own?: OwnChecks;
}

export class Check {
  readonly #events = new Channel<KafkaEvents>();
  readonly #checks = new CheckRunner(this.#events);
  readonly #model: ClusterModel;
  readonly #guarantees: Guarantees;
  readonly #atRest: () => void;
  #ending!: Partial<Ending>;
  #observations = 0;

  constructor(voters: readonly NodeId[], guarantees: Guarantees, options: CheckOptions = {}) {
    const { storage = noStorage, incarnations = new Incarnations() } = options;
    const { own = { properties: [], checkers: [], invariants: [] } } = options;
    this.#guarantees = guarantees;
    this.#model = new ClusterModel(this.#events, incarnations, storage, {
      localUs: (_, atUs) => atUs,
      settingsOf: () => nodeSettings({}),
    });
    const context: CheckContext = {
      ...{ voters, guarantees, logs: this.#model.logs, lives: this.#model.lives },
      report: reportUnder(guarantees, this.#model, this.#checks.report),
      ...{ settings: this.#model.settings, elections: this.#model.elections },
      momentOf: options.momentOf ?? exactTime,
      ...{ groups: this.#model.groups, served: this.#model.served },
      throttles: this.#model.throttles,
      hasOwnClients: true,
      deletableBelow: options.deletableBelow ?? (() => 0),
      timeouts: options.timeouts ?? {
        quorumFetchMs: 2_000,
        replicaLagMs: () => 30_000,
        brokerSessionMs: () => 9_000,
      },
      nodes: options.nodes ?? {
        wallMs: () => ({ min: 0, max: 0 }),
        settings: () => nodeSettings({}),
        wasAffected: () => false,
      },
      ending: () => this.#ending as Ending,
    };
    const checks = createChecks(context, own, []);
    const atRest = checks.find(({ name }) => name === 'controller/at-rest')!;
    this.#atRest = () => atRest.finish!();
    for (const check of checks) if (check !== atRest) this.#checks.add(check);
  }

  /** The names of the excuses and settings that have explained an anomaly so far. */
  get rules(): string[] {
    return [...new Set(this.#checks.ledger.anomalies.map(({ rule }) => rule))];
  }

  /** The excuses of the cases that checks skip during `act`. */
  skipsIn(act: () => unknown): string[] {
    const { ledger } = this.#checks;
    countRisksIn(ledger);
    try {
      act();
    } finally {
      countRisksIn(null);
    }
    return Object.values(ledger.exercised).flatMap(({ skipped = {} }) => Object.keys(skipped));
  }

  get logs() {
    return this.#model.logs;
  }

  get model() {
    return this.#model;
  }

  get promises() {
    return promisesOf(this.#guarantees, this.#model, properties);
  }

  get groups() {
    return this.#model.groups;
  }

  readonly onResponse = this.#step('response');
  readonly onRequest = this.#step('request');
  readonly onReceive = this.#step('receive');

  observe(observation: Observation, atUs: Micros, boot = 1): void {
    const seen = { id: this.#observations++, atUs, boot, observation };
    this.#events.emit(observation.kind, seen as never);
  }

  started(node: NodeId, former: ProcessEnd | null, atUs = 0): void {
    this.#events.emit('node started', { node, former, atUs });
  }

  stopping(node: NodeId, atUs: Micros): void {
    this.#events.emit('node stopping', { node, atUs });
  }

  diskReplaced(node: NodeId): void {
    this.#events.emit('disk replaced', node);
  }

  restsWith(live: readonly LiveNode[], isSettled: boolean, endUs: Micros): void {
    this.#ending = {
      atRest: { logs: this.logs, copies: this.#model.copies, live, isSettled, endUs },
    };
    this.#atRest();
  }

  conclude(
    history: History,
    isLive: (node: NodeId) => boolean,
    endUs: Micros,
    affectedUntil: ReadonlyMap<NodeId, Micros> = new Map(),
    wasAffected: Case['wasAffected'] = () => false,
  ): readonly Violation[] {
    const given = caseOf(this.#model, {
      history,
      guarantees: this.#guarantees,
      endUs,
      wasAffected,
    });
    const atRest = {
      logs: this.logs,
      copies: this.#model.copies,
      live: [],
      isSettled: true,
      endUs,
    };
    this.#ending = { given, atRest, isLive, affectedUntil };
    this.#checks.finish();
    return this.soFar();
  }

  /** Throws what a check has thrown. */
  soFar(): readonly Violation[] {
    if (this.#checks.failedChecks.length > 0) throw this.#checks.firstError;
    return foldConsequences(this.#checks.violations).map(
      ({ property, about, atUs, evidence, brokeWith, scope: partition }) =>
        ({ property, about, atUs, evidence, brokeWith, partition }) as unknown as Violation,
    );
  }

  #step(step: 'request' | 'receive' | 'response') {
    return {
      get: (api: string) => (message: object) =>
        this.#events.emit(`${step} ${api}`, message as never),
    };
  }
}
