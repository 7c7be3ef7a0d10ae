import { join } from 'node:path';
import type { NodeId } from '../../base/ids.ts';
import type { Program } from '../../host/host.ts';
import { RealMachine } from '../../real/machine.ts';
import { afterUpgrade } from '../../stored/data-directory/upgrade.ts';
import { type Layout, machineOf, nodeConfig } from '../layout.ts';
import { NodeMeter, type NodeSample } from '../metrics/node-meter.ts';
import { Disturbances } from '../node/disturbances.ts';
import { disturbedNode } from '../node/node.ts';
import type { Order } from '../node/orders.ts';
import { warnsOfSettings } from '../settings/dynamic-warnings.ts';
import { isTold, type LiveMachine, type MachineEvents } from './machine.ts';

export interface InProcessOptions {
  readonly layout: () => Layout;
  /** Each machine has a folder in it. */
  readonly directory: string;
  readonly syncs: boolean;
  readonly log: (line: string) => void;
}

/** A machine whose node runs within this process, beside others. */
export class InProcessMachine implements LiveMachine {
  readonly name: string;
  readonly #machine: RealMachine;
  readonly #program: Program;
  readonly #disturbances: Disturbances;
  readonly #events: MachineEvents;
  #meter = new NodeMeter();
  #isStopping = false;

  constructor(node: NodeId, options: InProcessOptions, events: MachineEvents) {
    const { layout, directory, syncs, log } = options;
    this.name = machineOf(node);
    this.#events = events;
    this.#disturbances = new Disturbances(events.effect);
    const warn = warnsOfSettings(layout(), node, log);
    const observe: MachineEvents['observe'] = (observation) => {
      warn(observation);
      if (isTold(observation)) events.observe(observation);
    };
    this.#program = (host) => {
      this.#meter = new NodeMeter();
      const config = nodeConfig(layout(), node);
      return afterUpgrade(
        config,
        disturbedNode(config, observe, this.#disturbances, this.#meter),
      )(host);
    };
    this.#machine = new RealMachine({
      name: this.name,
      directory: join(directory, this.name),
      syncs,
      log: (level, message, peer) => {
        if (level === 'error' || peer !== undefined) log(`${this.name} ${level}: ${message}`);
      },
      onExit: (code, reason) => events.ended(code === 0, reason),
    });
  }

  get state(): LiveMachine['state'] {
    const { state } = this.#machine;
    return this.#isStopping && state !== 'dead' ? 'stopping' : state;
  }

  get pid(): number {
    return process.pid;
  }

  start(): void {
    this.#isStopping = false;
    this.#machine.start(this.#program);
  }

  crash(): void {
    if (this.state === 'dead') return;
    this.#machine.crash();
    setImmediate(() => this.#events.ended(true, 'crashed'));
  }

  pause(): void {
    this.#machine.pause();
  }

  resume(): void {
    this.#machine.resume();
  }

  stop(): void {
    this.#isStopping = true;
    this.#machine.stop();
  }

  sample(): Promise<NodeSample | null> {
    const responds = this.state === 'running' || this.state === 'stopping';
    return Promise.resolve(responds ? this.#meter.sample() : null);
  }

  begin(id: number, order: Order): void {
    this.#disturbances.begin(id, order);
  }

  end(id: number): void {
    this.#disturbances.end(id);
  }
}
