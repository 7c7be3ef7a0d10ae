/** Runs a trial's real processes (machines with a `command`) on the wall clock. */

import { chmodSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join, resolve } from 'node:path';
import type { Strain } from '../../harness/run/verdict.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { Address } from '../../host/network.ts';
import { noAbilities } from '../../services/commands/abilities.ts';
import type {
  CommandMachine,
  CommandRunner,
  FilesUsed,
  RunningCommand,
} from '../../services/commands/runner.ts';
import type { Launch, Wiring } from '../../services/commands/wiring.ts';
import { type OwnMachine, servicesIn } from '../../services/context/machines.ts';
import { placeholder, type RealMachine } from '../../services/declared/command-fields.ts';
import { addressName } from '../../services/observed/router.ts';
import type { World } from '../../sim/world.ts';
import { HiddenPaths } from '../files/hidden-paths.ts';
import { InstanceFiles } from '../files/instance-files.ts';
import { ReadView } from '../files/read-view.ts';
import type { Root } from '../files/root.ts';
import { SharedFiles } from '../files/shared-files.ts';
import { Incarnation, type IncarnationParts } from '../incarnation.ts';
import {
  checkCommands,
  cwdOf,
  findProgram,
  findTool,
  inheritedEnv,
  launchesOf,
  mapTexts,
  withAddresses,
} from '../launch.ts';
import { requireIsolation } from '../network/availability.ts';
import { awaitTurn, canAttribute, groupOf, listenFixed } from '../network/fixed-ports.ts';
import { IsolatedNetwork } from '../network/isolated.ts';
import { gatewayAddress, Namespace, type Privilege } from '../network/namespace.ts';
import type { NetworkParts, ProcessNetwork } from '../network/network.ts';
import { sharedNetwork } from '../network/shared.ts';
import { loopback, Ports } from '../ports.ts';
import { batched, ProcessGroup } from '../process-group.ts';
import { giveTo, otherUserOf } from '../user.ts';
import { Workspace } from '../workspace.ts';
import { Pacer } from './pacer.ts';

/**
 * The simulated wall clock starts this far in the past. Cluster set-up runs faster than real time,
 * and the clock must not step back when it is then aligned with the real clock.
 */
const setUpMs = 60_000;

export class RealProcesses implements CommandRunner {
  readonly machines: Record<string, RealMachine> = {};
  readonly shared = new Set<string>();
  readonly files = new Map<string, InstanceFiles>();
  readonly #hiddenPaths = new HiddenPaths();
  readonly deniedPaths = this.#hiddenPaths.found;
  readonly can = noAbilities;
  readonly whyInexact: string;
  readonly #onWait: () => void;
  readonly #world: World;
  readonly #ports = new Ports();
  /** The most recently started process of each machine, by machine name. */
  readonly #running = new Map<string, Incarnation>();
  readonly #networks: { close(): Promise<void> }[] = [];
  readonly #setUps: Root[] = [];
  #wiring!: Wiring;
  /**
   * Whether namespaces are created as root or in a user namespace. Undefined if none are needed,
   * because every machine uses the host's network and files.
   */
  #privilege: Privilege | undefined;
  #view: ReadView | undefined;
  #workspace: Workspace | undefined;
  #sharedFiles: SharedFiles | undefined;
  #pacer: Pacer | undefined;

  /** Starts no process. `onWait` is called repeatedly while `open` waits for a fixed port. */
  constructor(world: World, why: string, onWait: () => void) {
    this.whyInexact = why;
    this.#onWait = onWait;
    this.#world = world;
    world.network.kernel.epochMs = Date.now() - setUpMs;
  }

  async open(wiring: Wiring): Promise<void> {
    if (this.#workspace !== undefined) return;
    this.#wiring = wiring;
    checkCommands(wiring.layout);
    const real = Object.entries(wiring.layout.machines).filter(([, { command }]) => command);
    for (const [name, { realNetwork }] of real) if (realNetwork) this.shared.add(name);
    if (real.some(([, one]) => !isOnHost(one))) this.#privilege = await requireIsolation();
    await this.#openFixed();
    this.#workspace = new Workspace();
    this.#view = new ReadView(this.#workspace, this.files);
    if (!wiring.layout.sharesFiles || this.#privilege === undefined) return;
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
    const cwd = cwdOf(settings);
    const pathOf = (path: string): string =>
      files ? this.#view!.pathIn(files, path) : resolve(cwd, path);
    const real = { address: `${loopback}:${port}`, host: loopback, port, scratch, pathOf };
    this.machines[machine.name] = real;
    const served = this.#wiring.portsOf(given.name);
    const launches = launchesOf(given, this.shared.has(given.name) ? served : null).map((launch) =>
      withAddresses(launch, (name = loopback) => name),
    );
    const current = (): Incarnation | undefined => this.#running.get(machine.name);
    const files = this.#filesOf(given, launches);
    files?.root.bind(scratch);
    const notePaths =
      files && !given.ignoresShell ? this.#hiddenPaths.watch(given.name, files) : null;
    const network = await this.#openNetwork(given.name, files, {
      wiring: this.#wiring,
      ports: this.#ports,
      real,
      served,
      launches,
      onConnect: (address, socket) => hand(socket, current(), address),
    });
    const fill = await this.#placeholders(launches, real);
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
    // Deliver process output through the world's scheduler, not the machine's, so that lines
    // printed before a crash or pause still arrive.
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

  read<T>(call: () => T | Promise<T>, used: FilesUsed): Promise<T> {
    return this.#view!.during(call, used);
  }

  strain(chaosUs: number): Strain | null {
    return this.#pacer?.strain(chaosUs) ?? null;
  }

  async close(): Promise<void> {
    const all = [...this.#running.values()];
    for (const one of all) one.become('ended');
    await Promise.all(all.map(({ gone }) => gone));
    this.#hiddenPaths.collect();
    this.#world.pacer = null;
    await Promise.all(this.#networks.splice(0).map((network) => network.close()));
    await this.#ports.close();
    this.#sharedFiles?.close();
    await this.#workspace?.close();
  }

  #filesOf(
    { machine, settings }: CommandMachine,
    launches: readonly Launch[],
  ): InstanceFiles | null {
    if (isOnHost(settings)) return null;
    const files = new InstanceFiles({
      workspace: this.#workspace!,
      machine: machine.name,
      settings,
      launches,
      nameServer: settings.realNetwork ? null : gatewayAddress,
      usesHostFiles: settings.hostFiles === true,
      allSettings: this.#wiring.allSettings,
      below: this.#setUps,
      shared: this.#sharedFiles,
      isSupervised: false,
    });
    if (settings.setUp) this.#setUps.push(files.root);
    else this.files.set(machine.name, files);
    return files;
  }

  async #openNetwork(
    name: string,
    files: InstanceFiles | null,
    parts: NetworkParts,
  ): Promise<ProcessNetwork> {
    if (files === null) return sharedNetwork(parts, null);
    const own = { workspace: this.#workspace!, privilege: this.#privilege!, root: files.root };
    if (this.shared.has(name)) {
      const namespace = new Namespace({ ...own, onConnect: null });
      this.#networks.push(namespace);
      await namespace.start();
      return sharedNetwork(parts, namespace);
    }
    const network = new IsolatedNetwork(parts, own);
    this.#networks.push(network);
    await network.start();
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

  /** Listens on the ports that are hard-coded in services which use the host's network. */
  async #openFixed(): Promise<void> {
    const services = Object.entries(servicesIn(this.#wiring.layout)).filter(([name]) =>
      this.shared.has(name),
    );
    const fixed = this.#wiring.fixedOf(services.map(([name]) => name));
    if (fixed.length > 0 && !canAttribute && (services.length > 1 || services[0]![1].count > 1))
      throw new InvalidInputError(
        `addresses: only on Linux can several real processes share ${addressName(fixed[0]!)}: run one, or pass the address in env`,
      );
    if (fixed.length === 0) return;
    await awaitTurn(this.#ports, () => {
      this.#onWait();
      if (this.#world.failure !== null) throw this.#world.failure;
    });
    for (const address of fixed)
      await listenFixed(this.#ports, address.port, (socket) => {
        const owner = canAttribute ? this.#ownerOf(socket) : this.#running.get(services[0]![0]);
        hand(socket, owner, address);
      });
  }

  #ownerOf(socket: Socket): Incarnation | undefined {
    const byGroup = new Map([...this.#running.values()].map((one) => [one.group?.id ?? -1, one]));
    return byGroup.get(groupOf(socket, [...byGroup.keys()]) ?? 0);
  }
}

const isOnHost = ({ realNetwork, hostFiles }: OwnMachine): boolean =>
  realNetwork === true && hostFiles === true;

function hand(socket: Socket | null, owner: Incarnation | undefined, address: Address): void {
  if (owner === undefined) socket?.destroy();
  else owner.connect(socket, address);
}
