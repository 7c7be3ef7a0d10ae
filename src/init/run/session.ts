/** A trial without faults that `init` drives step by step. It ends without a verdict. */

import { pathToFileURL } from 'node:url';
import { getOrCreate } from '../../base/collections.ts';
import { secondsToMicros } from '../../base/time.ts';
import {
  addressOfUrl,
  encodeRequest,
  exchange,
  type Outcome,
  signsOf,
} from '../../dependencies/registry.ts';
import { Trial } from '../../harness/run/trial.ts';
import type { Host } from '../../host/host.ts';
import { behindOf } from '../../kafka-services/checks/progress.ts';
import type { KafkaProcess } from '../../kafka-services/observe/process-state.ts';
import type { LoggedRecord } from '../../kafka-services/observe/topic-logs.ts';
import type { KafkaServices } from '../../kafka-services/services.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import { codeOf, userFiles } from '../../node-runtime/runtimes/user-files.ts';
import { realServers } from '../../processes/lock-step/servers.ts';
import { hasCommands } from '../../services/context/machines.ts';
import type { HttpCall } from '../../services/declared/calls.ts';
import { withRealProcesses } from '../../sweep/processes.ts';
import type { Watch } from '../../sweep/trial/timed-trial.ts';
import type { KafkaRunning } from '../../trial/phases/running.ts';
import type { Experiment } from '../../trial/run/experiment.ts';
import type { ScenarioInput } from '../../trial/scenario/scenario.ts';
import { scenario } from '../../trial/scenario/validate.ts';
import { kafka } from '../../trial/system.ts';
import { type Draft, type DraftServer, type DraftService, databaseOptions } from '../draft.ts';
import { Repository } from '../read/repository.ts';
import { Watcher } from './watcher.ts';

export type Exchanged = Outcome & { readonly call: HttpCall };

type Machine = NonNullable<ScenarioInput['machines']>[string];

export function serverMachine(server: DraftServer): Machine {
  return signsOf(server)!.declare(databaseOptions(server, pathToFileURL));
}

const serviceMachine = ({
  entry,
  command,
  cwd,
  args,
  env,
  envFiles,
  isSetup,
  defaultEnv,
  mounts,
}: DraftService): Machine => ({
  ...(command ? { command, defaultEnv, mounts } : { entry }),
  cwd,
  env,
  args: [...args],
  envFiles: [...envFiles],
  ...(isSetup ? { setUp: true } : { restart: 'on-failure' }),
});

function codeIn(repository: Repository): string[] {
  return repository
    .find(/^(?!\/scenarios\/).*\.[cm]?[jt]s$/)
    .slice(0, 3_000)
    .map((file) => repository.text(file));
}

export class Session {
  readonly draft: Draft;
  readonly experiment: Experiment;
  readonly services: KafkaServices;
  readonly watcher: Watcher;
  /** Errors before this time come from the attempts with which an input was learned. */
  learnedUs = 0;
  /** When each topic was first missed. */
  readonly missedUs = new Map<string, number>();
  readonly #sources = new Map<string, string>();
  readonly #repository: Repository;
  readonly #running: KafkaRunning;
  readonly #words: Set<string>;
  #host!: Host;

  /** Throws InvalidInputError. */
  constructor(draft: Draft, watch: Watch) {
    const runnable = draft.services.filter(({ problem }) => problem === undefined);
    const given = scenario({
      name: 'init',
      description: 'Finds what the services of a project do.',
      cluster: { settings: { autoCreateTopicsEnable: true, offsetsTopicNumPartitions: 1 } },
      // A scenario needs a topic before any is known.
      topics: [{ name: 'ordeal.init', partitions: 1 }, ...draft.topics].map((topic) => ({
        ...topic,
        partitions: topic.partitions ?? 1,
      })),
      workload: { producers: 0, consumers: 0 },
      machines: Object.fromEntries([
        ...draft.servers.map((one) => [one.name, serverMachine(one)]),
        ...runnable.map((one) => [one.name, serviceMachine(one)]),
      ]),
      addresses: draft.addresses,
      schemas: [...draft.schemas],
      mayBreak: ['service-runs'],
    });
    this.draft = draft;
    this.#repository = new Repository(draft.project.root);
    const plain = { watch, sourceRoot: draft.project.root, servers: realServers };
    const options = hasCommands(given) ? withRealProcesses(plain, given) : plain;
    this.#running = new Trial(kafka, given, '1', options).running as KafkaRunning;
    this.experiment = this.#running.experiment;
    this.services = this.experiment.services!;
    this.watcher = new Watcher(draft);
    this.#words = new Set(
      [...this.running.map((one) => this.sourceOf(one)), ...codeIn(this.#repository)].flatMap(
        (text) => text.match(/\w+/g) ?? [],
      ),
    );
    this.services.watcherOf = (machine) => this.watcher.of(machine);
  }

  get now(): number {
    return this.experiment.world.now;
  }

  /** The services that are meant to keep running. */
  get running(): DraftService[] {
    return this.draft.services.filter(({ isSetup, problem }) => !isSetup && problem === undefined);
  }

  /** The text of the user's files that a service imports. */
  sourceOf({ entry, files }: DraftService): string {
    return getOrCreate(this.#sources, entry, () =>
      (files?.map((file) => this.#repository.text(file)) ?? userFiles(entry).map(codeOf)).join(
        '\n',
      ),
    );
  }

  /** Whether the project's code has this word, also in a file that is loaded by its name. */
  mentions(word: string): boolean {
    return word.split('-').every((part) => this.#words.has(part));
  }

  processesOf({ name }: DraftService): KafkaProcess[] {
    return this.experiment.observer.processes.on(name);
  }

  topicsReadBy({ name }: Pick<DraftService, 'name'>): string[] {
    const partitions = this.experiment.observer.processes
      .on(name)
      .flatMap(({ positions }) => [...positions.keys()]);
    return [...new Set(partitions.map(topicOf))].sort();
  }

  get topicsRead(): string[] {
    return [...new Set(this.draft.services.flatMap((one) => this.topicsReadBy(one)))];
  }

  /** Throws Inconclusive if a set-up program fails, and InvalidInputError if a migration does. */
  async start(): Promise<void> {
    this.#running.listen();
    // No machine of a scenario can have an underscore in its name.
    this.experiment.world.addMachine('init_client').start((host) => {
      this.#host = host;
      return { stop() {} };
    });
    await this.#running.setUp();
    await this.#running.startLoad();
  }

  wait(seconds: number): Promise<void> {
    return this.experiment.runUntil(this.now + secondsToMicros(seconds));
  }

  /** The next record of each partition whose consumer has not reached the end. */
  get pendingRecords(): LoggedRecord[] {
    const { services } = this;
    const logs = services.snapshot();
    return services.readers
      .flatMap((one) => behindOf(services.context, one, logs))
      .map(({ record }) => record);
  }

  /** Waits until the consumers have had what was written, or for as long as a fetch can take. */
  async awaitConsumers(): Promise<void> {
    await this.wait(0.2);
    for (let left = 12; left > 0 && this.pendingRecords.length > 0; left--) await this.wait(0.5);
  }

  /** Runs a client in the simulation. Undefined if it fails, or takes more than a minute. */
  async run<T>(client: (host: Host) => Promise<T>): Promise<T | undefined> {
    const results: (T | undefined)[] = [];
    this.#host.timers.after(0, () => {
      client(this.#host).then(
        (result) => results.push(result),
        () => results.push(undefined),
      );
    });
    await this.experiment.runWhile(() => results.length === 0, this.now + secondsToMicros(60));
    return results[0];
  }

  async request(url: string, request: unknown, headers = {}): Promise<Exchanged> {
    const encoded = encodeRequest(url, { headers }, request);
    const outcome = await this.run((host) =>
      exchange(host, addressOfUrl(url), encoded, secondsToMicros(12)),
    );
    return { ...outcome!, call: encoded.call };
  }

  restart(service: DraftService): void {
    const { world, faultContext } = this.experiment;
    const machine = world.machine(service.name);
    // The supervisor already holds a machine that exited with 0.
    if (!this.services.completed.delete(service.name)) faultContext.supervisor.hold(machine);
    machine.crash();
    faultContext.supervisor.release(machine);
  }

  /** It is not started again. */
  giveUp(service: DraftService, problem: string): void {
    const { world, faultContext } = this.experiment;
    service.problem = problem;
    faultContext.supervisor.hold(world.machine(service.name));
  }

  async dispose(): Promise<void> {
    await this.experiment.commands?.close();
    for (const dependency of this.services.context.dependencies.values()) dependency.dispose?.();
  }
}
