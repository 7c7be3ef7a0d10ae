/** The nodes of the cluster: what each machine runs, with which configuration. */

import type { NodeId } from '../../base/ids.ts';
import { mark } from '../../base/mark.ts';
import type { Supervisor } from '../../harness/faults/controls/supervisor.ts';
import type { Program } from '../../host/host.ts';
import { kafkaNode } from '../../kafka/broker/node.ts';
import type { NodeRules } from '../../kafka/broker/node-rules.ts';
import type { NodeConfig } from '../../kafka/config.ts';
import type { Observation } from '../../kafka/observation.ts';
import type { Machine, ProcessEnd } from '../../sim/machine.ts';
import type { World } from '../../sim/world.ts';
import type { LiveNode } from '../checks/controller/at-rest.ts';
import type { ClusterPlan } from '../config/cluster.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import { nodeSettings, type SettingsOverrides } from '../config/settings.ts';
import { RequestsUnderFault } from '../faults/requests.ts';
import type { Credentials } from '../security/credentials.ts';

/** What is told of the nodes. */
export interface NodesWatch {
  /** `boot`: which process of its machine shows it. */
  observe(observation: Observation, boot: number): void;
  /** A process starts; `former` says how the one before it ended. */
  started(node: NodeId, former: ProcessEnd | null): void;
  stopping(node: NodeId): void;
}

export class Nodes {
  readonly requests = new RequestsUnderFault();
  readonly credentials: Credentials;
  readonly #cluster: ClusterPlan;
  readonly #scenario: ClusterScenario;
  readonly #supervisor: Supervisor;
  readonly #watch: NodesWatch;
  readonly #rules: Partial<NodeRules>;
  /** What the newest process of each machine was started with. */
  readonly #running = new Map<string, NodeConfig>();

  constructor(
    cluster: ClusterPlan,
    scenario: ClusterScenario,
    credentials: Credentials,
    supervisor: Supervisor,
    watch: NodesWatch,
    rules: Partial<NodeRules> = {},
  ) {
    this.credentials = credentials;
    this.#cluster = cluster;
    this.#scenario = scenario;
    this.#supervisor = supervisor;
    this.#watch = watch;
    this.#rules = rules;
  }

  start(world: World): void {
    for (const { machine: name, config } of this.#cluster.nodes) {
      const machine = world.addMachine(name);
      this.#supervise(machine, config, this.#program(machine, config));
    }
  }

  /** Starts other programs in place of the nodes, on machines that are there already. */
  startReal(
    world: World,
    programs: ReadonlyMap<string, Program>,
    hasStopped: (machine: string) => boolean,
  ): void {
    for (const { machine, config } of this.#cluster.nodes) {
      this.#running.set(machine, config);
      this.#supervise(world.machine(machine), config, (host) => {
        // A JVM's exit code is not 0 after an orderly stop.
        const end = hasStopped(machine) ? 'exited' : world.machine(machine).lastEnd;
        this.#watch.started(config.nodeId, end);
        const node = programs.get(machine)!(host);
        return {
          stop: () => {
            this.#watch.stopping(config.nodeId);
            node.stop();
          },
        };
      });
    }
  }

  /** Passes on what was found out about a real node. */
  report(world: World, observation: Observation): void {
    const { incarnation } = world.machine(this.#cluster.topology.machineOf(observation.node));
    this.#watch.observe(observation, incarnation);
  }

  #supervise(machine: Machine, { nodeId }: NodeConfig, program: Program): void {
    if (this.#cluster.spares.includes(nodeId)) this.#supervisor.runLater(machine, program);
    else this.#supervisor.run(machine, program);
  }

  /** From its next start on the machine's node has these settings. */
  reconfigure(machine: Machine, overrides: SettingsOverrides): void {
    const node = this.#cluster.nodes.find(({ machine: name }) => name === machine.name);
    if (node === undefined) return;
    const settings = nodeSettings({ ...this.#scenario.cluster.settings, ...overrides });
    const program = this.#program(machine, { ...node.config, settings });
    this.#supervisor.replace(machine, program);
  }

  /** By which the machine's newest process works. */
  settingsOf(machine: string): NodeConfig['settings'] {
    return this.#running.get(machine)!.settings;
  }

  live(world: World): LiveNode[] {
    return this.#cluster.nodes.flatMap(({ machine: name }) => {
      const { state, incarnation } = world.machine(name);
      const config = this.#running.get(name);
      return state === 'running' && config !== undefined ? [{ config, boot: incarnation }] : [];
    });
  }

  #program(machine: Machine, config: NodeConfig): Program {
    const observe = (observation: Observation): void => {
      // What a process does after it has ended itself, to the end of the event, has no effect.
      if (machine.state !== 'running') {
        mark('shown-after-end');
        return;
      }
      if (observation.kind === 'log-directory-offline') this.#supervisor.restartSoon(machine);
      this.#watch.observe(observation, machine.incarnation);
    };
    return (host) => {
      this.#running.set(machine.name, config);
      this.#watch.started(config.nodeId, machine.lastEnd);
      const secured = { ...config, security: this.credentials.config };
      const node = kafkaNode(secured, observe, this.#rules, this.requests.interceptOf(host))(host);
      return {
        stop: () => {
          this.#watch.stopping(config.nodeId);
          node.stop();
        },
      };
    };
  }
}
