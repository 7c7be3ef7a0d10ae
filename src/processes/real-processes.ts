/** Runs the `command` machines of one trial in real time, each isolated if the host allows. */

import { chmodSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Strain } from '../harness/run/verdict.ts';
import { InvalidInputError } from '../harness/scenario/input-error.ts';
import type { Address } from '../host/network.ts';
import { placeholder, type RealMachine } from '../services/commands/fields.ts';
import type { CommandMachine, CommandRunner, RunningCommand } from '../services/commands/runner.ts';
import type { Launch, Wiring } from '../services/commands/wiring.ts';
import { addressName } from '../services/machines/router.ts';
import { servicesIn } from '../services/machines/schema.ts';
import type { World } from '../sim/world.ts';
import { HiddenPaths } from './files/hidden-paths.ts';
import { InstanceFiles } from './files/instance-files.ts';
import type { Root } from './files/root.ts';
import { SharedFiles } from './files/shared-files.ts';
import { Incarnation, type IncarnationParts } from './incarnation.ts';
import {
  checkCommands,
  cwdOf,
  findProgram,
  findTool,
  inheritedEnv,
  launchesOf,
  mapTexts,
  withAddresses,
} from './launch.ts';
import { type Isolation, isolation } from './network/availability.ts';
import {
  awaitTurn,
  canAttribute,
  groupOf,
  listenFixed,
  servedLocally,
} from './network/fixed-ports.ts';
import { IsolatedNetwork } from './network/isolated.ts';
import { gatewayAddress } from './network/namespace.ts';
import type { NetworkParts, ProcessNetwork } from './network/network.ts';
import { sharedNetwork } from './network/shared.ts';
import { Pacer } from './pacer.ts';
import { loopback, Ports } from './ports.ts';
import { batched, ProcessGroup } from './process-group.ts';
import { giveTo, otherUserOf } from './user.ts';
import { Workspace } from './workspace.ts';

/** The set-up of the cluster runs faster than real time, and no clock may step back after it. */
const setUpMs = 60_000;
const withoutOverlay = ". The kernel refused an overlay, so processes wrote to the host's files";

export class RealProcesses implements CommandRunner {
  readonly machines: Record<string, RealMachine> = {};
  readonly shared = new Map<string, string>();
  readonly usedFixed = new Set<string>();
  readonly files = new Map<string, InstanceFiles>();
  readonly hiddenPaths = new HiddenPaths();
  readonly isRealTime = true;
  whyInexact: string;
  /** Grows while it waits for a fixed port, as a sign of life. */
  waits = 0;
  readonly #world: World;
  readonly #ports = new Ports();
  /** The latest one of each machine. */
  readonly #running = new Map<string, Incarnation>();
  readonly #networks: ProcessNetwork[] = [];
  readonly #setUps: Root[] = [];
  #wiring!: Wiring;
  #isolation!: Isolation;
  #workspace: Workspace | undefined;
  #sharedFiles: SharedFiles | undefined;
  #pacer: Pacer | undefined;

  /** It starts nothing. */
  constructor(world: World, why: string) {
    this.whyInexact = why;
    this.#world = world;
    world.network.kernel.epochMs = Date.now() - setUpMs;
  }

  async open(wiring: Wiring): Promise<void> {
    if (this.#workspace !== undefined) return;
    this.#wiring = wiring;
    checkCommands(wiring.layout);
    const available = await isolation();
    this.#isolation = available;
    let isUnprotected = false;
    for (const [name, { command, realNetwork }] of Object.entries(wiring.layout.machines)) {
      if (command === undefined) continue;
      if (realNetwork) this.shared.set(name, 'the scenario sets realNetwork');
      else if ('whyNot' in available) {
        this.shared.set(name, available.whyNot);
        isUnprotected = true;
      }
    }
    await this.#openFixed(isUnprotected ? wiring.usualPorts : []);
    this.#workspace = new Workspace();
    if (!wiring.layout.sharesFiles || 'whyNot' in available) return;
    this.#sharedFiles = new SharedFiles(this.#workspace);
    await this.#sharedFiles.start();
  }

  async add(given: CommandMachine): Promise<RunningCommand> {
    const { machine, settings, onOutput } = given;
    const world = this.#world;
    const port = await this.#ports.reserve();
    const user = otherUserOf(settings);
    const scratch = giveTo(user, this.#workspace!.folder(machine.name));
    if (user) chmodSync(this.#workspace!.directory, 0o711);
    const asUser = user
      ? [
          findTool('setpriv') ?? 'setpriv',
          `--reuid=${user.uid}`,
          `--regid=${user.gid}`,
          '--clear-groups',
        ]
      : [];
    const real = { address: `${loopback}:${port}`, host: loopback, port, scratch };
    this.machines[machine.name] = real;
    const served = this.#wiring.portsOf(given.name);
    const launches = launchesOf(given, this.shared.has(given.name) ? served : null).map((launch) =>
      withAddresses(launch, (name = loopback) => name),
    );
    const current = (): Incarnation | undefined => this.#running.get(machine.name);
    const files = this.#filesOf(given, launches);
    files?.root.bind(scratch);
    const notePaths =
      files && !given.ignoresShell ? this.hiddenPaths.watch(given.name, files) : null;
    const network = await this.#openNetwork(files, {
      wiring: this.#wiring,
      ports: this.#ports,
      real,
      served,
      launches,
      onConnect: (address, socket) => hand(socket, current(), address),
    });
    const fill = await this.#placeholders(launches, real);
    const cwd = cwdOf(settings);
    const base = {
      ...inheritedEnv(),
      TMPDIR: giveTo(user, this.#workspace!.folder(`${machine.name}.tmp`)),
    };
    const steps = launches.map((launch) => (onLine: (line: string) => void) => {
      const filled = mapTexts(network.wired(launch), fill);
      const program = findProgram(filled.words[0]!, cwd, filled.env.PATH) ?? filled.words[0]!;
      const found = { words: filled.words.with(0, program), env: filled.env };
      const { words, env } = files?.placed(found, base) ?? {
        ...found,
        env: { ...base, ...found.env },
      };
      const whole = { words: network.enter([...asUser, ...words], files?.cwd ?? cwd, env), env };
      return new ProcessGroup(whole, cwd, this.#workspace!, onLine);
    });
    this.#pacer ??= new Pacer(world.network.kernel);
    const pacer = this.#pacer;
    pacer.align();
    world.pacer = pacer;
    const parts: IncarnationParts = { pacer, network, real, server: settings.server, steps };
    // Not an event of the process: what it printed before a crash or a pause counts too.
    const post = pacer.queue((delayUs, run) => world.schedule(delayUs, 'output', run));
    machine.onState = (state) => current()?.become(state);
    return {
      localOf: network.localOf,
      whyNotReady: () => (current() ? current()!.whyNotReady : 'it has not started'),
      program: (host) => {
        const { incarnation } = machine;
        for (const [name, text] of Object.entries(given.files ?? {}))
          writeFileSync(join(scratch, name), fill(text));
        const onLine = batched(post, (line) => {
          host.log('info', line);
          notePaths?.(line);
          onOutput(line, incarnation);
        });
        const started = new Incarnation(host, parts, current(), onLine);
        this.#running.set(machine.name, started);
        return started;
      },
    };
  }

  async outside<T>(call: () => T | Promise<T>): Promise<T> {
    return call();
  }

  strain(chaosUs: number): Strain | null {
    return this.#pacer?.strain(chaosUs) ?? null;
  }

  async close(): Promise<void> {
    const all = [...this.#running.values()];
    for (const one of all) one.become('ended');
    await Promise.all(all.map(({ gone }) => gone));
    this.hiddenPaths.collect();
    this.#world.pacer = null;
    await Promise.all(this.#networks.splice(0).map((network) => network.close()));
    await this.#ports.close();
    this.#sharedFiles?.close();
    await this.#workspace?.close();
  }

  #filesOf(
    { machine, name, settings }: CommandMachine,
    launches: readonly Launch[],
  ): InstanceFiles | null {
    if (this.shared.has(name)) return null;
    const files = new InstanceFiles({
      workspace: this.#workspace!,
      machine: machine.name,
      settings,
      launches,
      nameServer: gatewayAddress,
      usesHostFiles: this.#wiring.usesHostFiles(name),
      allSettings: this.#wiring.allSettings,
      below: this.#setUps,
      shared: this.#sharedFiles,
      isSupervised: false,
    });
    if (settings.setUp) this.#setUps.push(files.root);
    else this.files.set(machine.name, files);
    return files;
  }

  async #openNetwork(files: InstanceFiles | null, parts: NetworkParts): Promise<ProcessNetwork> {
    if (files === null || 'whyNot' in this.#isolation) return sharedNetwork(parts);
    const { privilege } = this.#isolation;
    const network = new IsolatedNetwork(parts, {
      workspace: this.#workspace!,
      privilege,
      root: files.root,
    });
    this.#networks.push(network);
    await network.start();
    if (network.lacksOverlay && !this.whyInexact.endsWith(withoutOverlay))
      this.whyInexact += withoutOverlay;
    return network;
  }

  async #placeholders(
    launches: readonly Launch[],
    { port, scratch }: RealMachine,
  ): Promise<(text: string) => string> {
    const values = new Map(Object.entries({ port: String(port), scratch, braces: '{{' }));
    for (const name of new Set(JSON.stringify(launches).match(/(?<=\{\{)port[2-9](?=\}\})/g)))
      values.set(name, String(await this.#ports.reserve()));
    return (text) => text.replace(placeholder, (whole, name) => values.get(name) ?? whole);
  }

  /** Serves the ports in the sources of processes on the host's network. `usual` must be free. */
  async #openFixed(usual: readonly number[]): Promise<void> {
    const services = Object.entries(servicesIn(this.#wiring.layout)).filter(([name]) =>
      this.shared.has(name),
    );
    const fixed = this.#wiring.fixedOf(services.map(([name]) => name));
    if (fixed.length > 0 && !canAttribute && (services.length > 1 || services[0]![1].count > 1))
      throw new InvalidInputError(
        `addresses: only on Linux can several real processes share ${addressName(fixed[0]!)}: run one, or pass the address in env`,
      );
    // What responds may be another trial.
    if (fixed.length === 0 && (await servedLocally(this.#ports, usual)) === undefined) return;
    await awaitTurn(this.#ports, () => {
      this.waits++;
      if (this.#world.failure !== null) throw this.#world.failure;
    });
    const taken = await servedLocally(this.#ports, usual);
    if (taken !== undefined) {
      const [name, why] = [...this.shared].find(([, one]) => !one.includes('realNetwork'))!;
      throw new InvalidInputError(
        `machines.${name}: port ${taken} is taken by a server of this host, and the process could write the trial's data to it, because ${why}. Stop that server, or set realNetwork: true if the service cannot use it`,
      );
    }
    for (const address of fixed)
      await listenFixed(this.#ports, address.port, (socket) => {
        const owner = canAttribute ? this.#ownerOf(socket) : this.#running.get(services[0]![0]);
        if (owner !== undefined) this.usedFixed.add(addressName(address));
        hand(socket, owner, address);
      });
  }

  #ownerOf(socket: Socket): Incarnation | undefined {
    const byGroup = new Map([...this.#running.values()].map((one) => [one.group?.id ?? -1, one]));
    return byGroup.get(groupOf(socket, [...byGroup.keys()]) ?? 0);
  }
}

function hand(socket: Socket | null, owner: Incarnation | undefined, address: Address): void {
  if (owner === undefined) socket?.destroy();
  else owner.connect(socket, address);
}
