/** Starts the nodes of a trial as processes of Apache Kafka, on their simulated machines. */

import { getOrCreate } from '../../base/collections.ts';
import type { NodeId } from '../../base/ids.ts';
import { converges } from '../../harness/check/properties.ts';
import { Inconclusive } from '../../harness/system.ts';
import type { Program } from '../../host/host.ts';
import { MalformedError } from '../../kafka/protocol/malformed.ts';
import { showSent, tapOf } from '../../kafka/rpc/tap.ts';
import { property } from '../../kafka-suite/checks/property.ts';
import { metadataPartition } from '../../kafka-suite/model/partition-logs.ts';
import type { OwnMachines } from '../../services/context/machines.ts';
import { intercepted } from '../../services/effects/intercept.ts';
import { addMachineWithDisk } from '../../services/machines/file-system.ts';
import type { ApacheKafka } from '../run/distribution.ts';
import type { Experiment } from '../run/experiment.ts';
import { wiringOf } from '../run/wiring.ts';
import { isBefore } from '../scenario/apache-versions.ts';
import { ClusterWatcher } from './cluster-watcher.ts';
import { logDirectoriesOf, nodeFiles, nodeMachine } from './node-command.ts';
import { relayingRequests } from './request-relay.ts';
import type { RealStorage } from './segment-files.ts';
import { Senders } from './senders.ts';

const pollUs = 100_000;
const startsWithinUs = 180_000_000;
const mostLogLines = 20_000;
const segmentPath = /\/([^/]+)\/\d+\.log(\.deleted|\.swap)?$/;
const mostExits = 3;
/** The exit code of a JVM that was asked to stop. */
const afterSigterm = 143;

export class ApacheNodes {
  /** The last lines that each node has printed. */
  readonly logs = new Map<string, string[]>();
  /** Why the trial cannot go on; null while it can. */
  problem: string | null = null;
  readonly #experiment: Experiment;
  readonly #apache: ApacheKafka;
  readonly #exitsSinceHealing = new Map<string, number>();
  /** The nodes that have written to no partition since they stopped in order. */
  readonly #stopped = new Set<string>();
  readonly #versions = new Map<string, string>();
  readonly #files = new Map<string, Record<string, string>>();

  constructor(experiment: Experiment, apache: ApacheKafka) {
    this.#experiment = experiment;
    this.#apache = apache;
  }

  /** Returns when all brokers have joined. Throws Inconclusive. */
  async start(): Promise<void> {
    const { world, cluster, commands, nodes, model, faultContext, view, scenario } =
      this.#experiment;
    const realNodes = this.#experiment.realNodes!;
    const machines: OwnMachines = Object.fromEntries(
      cluster.nodes.map((one) => [
        one.machine,
        nodeMachine(this.#apache, one.config, scenario.apache),
      ]),
    );
    await commands!.open(wiringOf(this.#experiment, machines));
    const programs = new Map<string, Program>();
    const settles: (() => void)[] = [];
    const senders = new Senders();
    const directories = new Map<NodeId, string[]>();
    for (const { machine: name, config } of cluster.nodes) {
      const machine = addMachineWithDisk(this.#experiment, name, 'all');
      const log: string[] = [];
      this.logs.set(name, log);
      const { program, settle } = await commands!.add({
        machine,
        name,
        settings: machines[name]!,
        defaultEnv: {},
        ignoresShell: true,
        showsOwnTraffic: true,
        files: this.use(name, this.#apache),
        fileWatcher: {
          before: (call, path) => {
            const partition = call !== 'sync' && segmentPath.exec(path)?.[1];
            if (partition && partition !== metadataPartition) this.#stopped.delete(name);
            return partition
              ? () => this.#read(() => watcher.onWrite(config.nodeId, partition))
              : undefined;
          },
          recorderOf: () => undefined,
          onChange() {},
          onEnd() {},
        },
        onOutput(line) {
          for (const read of realNodes.readers) read(config.nodeId, line);
          if (log.push(line) > 2 * mostLogLines) log.splice(0, mostLogLines);
        },
      });
      if (settle) settles.push(settle);
      machine.disk.onLoss = () => this.#read(() => watcher.afterLoss(config.nodeId));
      const { scratch } = commands!.machines[name]!;
      directories.set(
        config.nodeId,
        logDirectoriesOf(config).map((one) => `${scratch}/${one}`),
      );
      programs.set(name, (host) => {
        senders.started(config.nodeId);
        this.#read(() => watcher.onStart(config.nodeId));
        const accept = relayingRequests({
          host,
          intercept: nodes.requests.interceptOf(host),
          refusesOldVersions: !isBefore(this.#versions.get(name)!, '4.0'),
          onArrival: (request) => {
            const sender = cluster.nodes.find((one) =>
              request.session.peer.startsWith(`${one.machine}:`),
            );
            if (sender === undefined) return;
            this.#read(() => watcher.onSent(sender.config.nodeId, request));
            if (senders.isOutdated(sender.config.nodeId, request.session.peer, request.api.name))
              return;
            showSent(
              { machine: sender.machine, peer: name, tap: tapOf(host) },
              request.api,
              request.body,
            );
          },
          onRequest: (request) => this.#read(() => watcher.onRequest(config.nodeId, request)),
          onResponse: (request, response) =>
            this.#read(() => watcher.onResponse(config.nodeId, request, response)),
        });
        return program(intercepted(host, [{ accept, onExit: (code) => this.#exited(name, code) }]));
      });
    }
    const { files } = this.#apache;
    const assignors =
      scenario.apache?.settings?.['group.consumer.assignors'] ??
      cluster.nodes[0]!.config.settings.groupConsumerAssignors;
    const watcher = new ClusterWatcher({
      files,
      directories,
      voters: cluster.voters,
      assignor: assignors.split(',')[0]!,
      realNodes,
      seesWrites: commands!.can.seesSystemCalls,
      model,
      wallMs: (node) => world.machine(cluster.topology.machineOf(node)).clock.wallAt(world.now),
      observe: (observation) => nodes.report(world, observation),
    });
    (model.logs.storage as RealStorage).folderOf = (...replica) => watcher.folderOf(...replica);
    realNodes.readers.push((node, line) => this.#read(() => watcher.onOutput(node, line)));
    const poll = (): void => {
      if (!commands!.can.seesSystemCalls) this.#read(() => watcher.poll());
      this.#apache.onProgress(
        `${world.seed} on Apache Kafka: at ${Math.floor(world.now / 1e6)} s of virtual time`,
      );
      world.schedule(pollUs, 'reading of log files', poll);
    };
    poll();
    nodes.startReal(world, programs, (name) => this.#stopped.has(name));
    const isStarting = (): boolean =>
      view.controller < 0 || faultContext.health.obstacle() !== null;
    await this.#experiment.runWhile(
      () => isStarting() && this.problem === null,
      world.now + startsWithinUs,
    );
    if (this.problem !== null) throw new Inconclusive(this.problem);
    if (isStarting())
      throw new Inconclusive(
        `Apache Kafka did not start within 180 s: ${faultContext.health.obstacle()}`,
      );
    for (const settle of settles) settle();
  }

  /** From its next start on, the node runs this release. Returns the files that say so. */
  use(machine: string, release: ApacheKafka): Record<string, string> {
    this.#versions.set(machine, release.version);
    const { cluster, scenario } = this.#experiment;
    const { config } = cluster.nodes.find((one) => one.machine === machine)!;
    const files = getOrCreate(this.#files, machine, () => ({}));
    return Object.assign(files, nodeFiles(release, config, scenario.apache ?? {}));
  }

  #read(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.problem ??= `a log of Apache Kafka ${this.#apache.version} has an unknown format: ${error.message}. Use a version from 3.7 to 4.4`;
    }
  }

  /** Each start costs seconds of CPU, so a trial does not wait for a node that keeps failing. */
  #exited(name: string, code: number): void {
    if (code === afterSigterm) this.#stopped.add(name);
    if (code === 0 || code === afterSigterm) return;
    const { world, view, times, report } = this.#experiment;
    const exits = (this.#exitsSinceHealing.get(name) ?? 0) + Number(world.now > times.healingUs);
    this.#exitsSinceHealing.set(name, exits);
    const hasNeverRun = view.controller < 0 && world.machine(name).incarnation >= mostExits;
    if (!hasNeverRun && exits < mostExits) return;
    const log = this.logs.get(name)!;
    const last = log.findLast((line) => /^\S.*(Exception|Error)\b/.test(line)) ?? log.at(-1);
    this.problem ??= `Apache Kafka does not start on ${name}: ${last}`;
    if (hasNeverRun) return;
    const obstacle = `${name} exited ${exits} times after the faults had ended: ${last}`;
    report(property(converges), {
      about: { obstacle },
      atUs: world.now,
      partition: null,
      evidence: [
        {
          is: 'exception',
          atUs: world.now,
          machine: name,
          name: `exit code ${code}`,
          message: last ?? '',
        },
      ],
    });
  }
}
