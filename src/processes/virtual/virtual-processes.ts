/** Runs the `command` machines of one trial on the virtual clock. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import { Inconclusive } from '../../harness/system.ts';
import { allAbilities } from '../../services/commands/abilities.ts';
import type {
  CommandMachine,
  CommandRunner,
  FilesUsed,
  RunningCommand,
} from '../../services/commands/runner.ts';
import type { StackRequest } from '../../services/commands/stacks.ts';
import type { Toolchain } from '../../services/commands/toolchain.ts';
import type { Launch, Wiring } from '../../services/commands/wiring.ts';
import type { RealMachine } from '../../services/declared/command-fields.ts';
import { scratchPath, signalNumberOf } from '../../services/declared/command-fields.ts';
import type { World } from '../../sim/world.ts';
import { RealDisk } from '../disk/real-disk.ts';
import { HiddenPaths } from '../files/hidden-paths.ts';
import { InstanceFiles } from '../files/instance-files.ts';
import { ReadView } from '../files/read-view.ts';
import { empty, type Root } from '../files/root.ts';
import { SharedFiles } from '../files/shared-files.ts';
import { HealthCheck } from '../images/health-check.ts';
import { checkCommands, launchesOf } from '../launch.ts';
import { loopback, Ports } from '../ports.ts';
import { SnapshotLauncher } from '../snapshots/launch.ts';
import { locateLoop } from '../stacks/locate-loop.ts';
import { readStacks } from '../stacks/read-stacks.ts';
import { toolchainOf } from '../toolchain/record.ts';
import { giveTo, otherUserOf } from '../user.ts';
import { Workspace } from '../workspace.ts';
import { Addresses, newNameServer } from './addresses.ts';
import type { Peer } from './connections.ts';
import { type IncarnationParts, VirtualIncarnation } from './incarnation.ts';
import { OutsideCalls } from './outside-calls.ts';
import { hostCounterWarning, trapsCounter } from './processor.ts';
import { fill, Sandbox } from './sandbox.ts';
import { startStepsOf } from './start-steps.ts';

/** A replay for stacks goes on for this long, so that the bytes of a delivery reach the link. */
const deliveredWithinUs = 20_000;

export class VirtualProcesses implements CommandRunner {
  readonly machines: Record<string, RealMachine> = {};
  readonly shared = new Set<string>();
  readonly files = new Map<string, InstanceFiles>();
  readonly can = allAbilities;
  whyInexact: string | null = null;
  toolchain: Toolchain | undefined;
  readonly #wantedStacks: StackRequest | undefined;
  readonly refusedCalls = new Map<string, Set<string>>();
  readonly sparedFiles = new Map<string, string>();
  readonly #hiddenPaths = new HiddenPaths();
  readonly deniedPaths = this.#hiddenPaths.found;
  hostCounter: typeof hostCounterWarning | undefined;
  readonly #sandboxes: Sandbox[] = [];
  readonly #world: World;
  readonly #outside: OutsideCalls;
  readonly #ports = new Ports();
  readonly #running = new Map<string, VirtualIncarnation>();
  readonly #launchers = new Map<string, SnapshotLauncher>();
  readonly #setUps: Root[] = [];
  #wiring!: Wiring;
  #workspace: Workspace | undefined;
  #sharedFiles: SharedFiles | undefined;
  #view: ReadView | undefined;
  #problem: string | null = null;

  /** It starts nothing. */
  constructor(world: World, wantedStacks?: StackRequest) {
    this.#wantedStacks = wantedStacks;
    this.#world = world;
    this.#outside = new OutsideCalls(world.network.kernel, (why) => {
      this.whyInexact ??= `the scenario's own code ${why}`;
    });
  }

  async open(wiring: Wiring): Promise<void> {
    if (this.#workspace !== undefined) return;
    this.#wiring = wiring;
    checkCommands(wiring.layout);
    this.#workspace = new Workspace();
    this.#view = new ReadView(this.#workspace, this.files);
    if (wiring.layout.sharesFiles) this.#sharedFiles = new SharedFiles(this.#workspace);
    await this.#sharedFiles?.start();
    this.#world.pacer = {
      run: async (limit, condition = () => true) => {
        const endUs = (this.#wantedStacks?.atUs ?? Infinity) + deliveredWithinUs;
        const isOver = (): boolean => this.#world.now >= endUs;
        await this.#outside.run(limit, () => this.#problem === null && !isOver() && condition());
        if (isOver()) throw new Inconclusive('the replay has reached the step');
        if (this.#problem !== null) throw new Inconclusive(this.#problem);
      },
    };
  }

  async add(given: CommandMachine): Promise<RunningCommand> {
    const { machine, onOutput } = given;
    const parts = await this.#prepare(given);
    const { name } = machine;
    const { files } = this.#sandboxes.at(-1)!;
    const isWatched = files instanceof InstanceFiles && !given.ignoresShell;
    const notePaths = isWatched ? this.#hiddenPaths.watch(given.name, files) : null;
    let starts = 0;
    return {
      localOf: null,
      cwd: files.cwd,
      settle: () => parts.disk.settle(),
      whyNotReady: () =>
        this.#running.has(name)
          ? this.#running.get(name)!.listeners.whyNotReady
          : 'it is not running',
      locateLoop: () => {
        const running = this.#running.get(name);
        if (!running?.link) return undefined;
        try {
          return locateLoop(running.link, files);
        } finally {
          running.kill();
        }
      },
      whyUnhealthy: () => parts.health?.whyUnhealthy ?? null,
      program: (host) => {
        const { incarnation } = machine;
        for (const [file, text] of Object.entries(given.files ?? {}))
          writeFileSync(join(this.machines[name]!.scratch, file), fill(text));
        this.#launchers.get(name)?.setRunning(true);
        const started = new VirtualIncarnation(host, parts, starts++ === 0, (line) => {
          host.log('info', line);
          notePaths?.(line);
          onOutput(line, incarnation);
        });
        this.#running.set(name, started);
        return started;
      },
    };
  }

  outside<T>(call: () => T | Promise<T>): Promise<T> {
    return this.#outside.call(call);
  }

  read<T>(call: () => T | Promise<T>, used: FilesUsed): Promise<T> {
    return this.outside(() => this.#view!.during(call, used));
  }

  get outsideOverheadUs(): number {
    return this.#outside.overheadUs;
  }

  get isAtFirstSnapshot(): boolean {
    return [...this.#launchers.values()].some(({ isAtFirstStart }) => isAtFirstStart);
  }

  get snapshots(): Map<string, string | undefined> {
    return new Map([...this.#launchers].map(([name, { whyNot }]) => [name, whyNot]));
  }

  strain(): null {
    return null;
  }

  async close(): Promise<void> {
    for (const one of this.#running.values()) one.kill();
    if (this.#sandboxes.length > 0) this.toolchain = toolchainOf(this.#sandboxes.splice(0));
    this.#hiddenPaths.collect();
    if (this.toolchain && !trapsCounter()) this.hostCounter = hostCounterWarning;
    this.#world.pacer = null;
    await this.#ports.close();
    this.#sharedFiles?.close();
    await this.#workspace?.close();
  }

  async #prepare(given: CommandMachine): Promise<IncarnationParts> {
    const {
      settings,
      machine: { name },
    } = given;
    const launches = launchesOf(given, null);
    const isImage = settings.image !== undefined;
    const usesHostFiles = settings.hostFiles === true;
    const workspace = this.#workspace!;
    const user = isImage ? undefined : otherUserOf(settings);
    const sandboxParts = {
      user,
      workspace,
      machine: name,
      settings,
      launches,
      usesHostFiles,
      allSettings: this.#wiring.allSettings,
      below: this.#setUps,
      shared: this.#sharedFiles,
      startDateMs: this.#world.network.kernel.wallStartMs,
      showsOwnTraffic: given.showsOwnTraffic === true,
      inherits: !given.ignoresShell,
      usesHostPath: this.#wiring.layout.usesHostPath === true,
      isServer: settings.server !== undefined,
      hasOwnServer: Object.values(this.#wiring.layout.machines).some((one) => one.server),
    };
    const sandbox = new Sandbox(sandboxParts);
    this.#sandboxes.push(sandbox);
    const { files } = sandbox;
    const { root } = files;
    if (files instanceof InstanceFiles) {
      if (settings.setUp) this.#setUps.push(root);
      else this.files.set(name, files);
    }
    if (usesHostFiles) this.whyInexact ??= `${given.name} uses the host's files`;
    const port = await this.#serve(given);
    const scratch = giveTo(user, workspace.folder(name));
    root.bind(scratch, scratchPath);
    const pathOf = (path: string): string => this.#view!.pathIn(files, path);
    const real = { address: `${loopback}:${port}`, host: loopback, port, scratch, pathOf };
    this.machines[name] = real;
    const { addresses, all, first, health } = await startStepsOf(
      given,
      sandbox,
      scratch,
      async () => new Addresses(this.#wiring, given, launches, await newNameServer()),
    );
    const { server } = settings;
    const check = (): Promise<string | null> =>
      this.outside(() => server!.ready!(real)).then(
        (result) => (result === false ? 'server.ready did not succeed' : null),
        (error: unknown) => `server.ready threw ${String(error)}`,
      );
    const snapshots =
      given.snapshots && new SnapshotLauncher(given.machine, sandbox, given.snapshots.newMasks);
    if (snapshots) this.#launchers.set(name, snapshots);
    const stepOf = (launch: Launch) => (seed: number) => (snapshots ?? sandbox).start(launch, seed);
    const steps = first.map(stepOf);
    const onProblem = (problem: string): void => {
      this.#problem ??= `${name} ${problem}${isImage ? '' : ': set realTime: true'}`;
    };
    const disk = new RealDisk({
      machine: given.machine,
      sandbox,
      watcher: given.fileWatcher,
      link: () => this.#running.get(name)?.link,
      onWipe() {
        root.wipe();
        empty(scratch);
        steps.splice(0, Infinity, ...all.map(stepOf));
      },
      onSpared: (path) => this.sparedFiles.set(name, path),
      onProblem,
    });
    return {
      addresses,
      kernel: this.#world.network.kernel,
      machine: given.machine,
      disk,
      server: server && {
        port: server.port,
        expectedAt: isImage ? `port ${server.port} of an address other than loopback` : undefined,
        check: server.ready && check,
      },
      loops: given.loops,
      hidesLoopback: isImage,
      health: health && new HealthCheck(health),
      isAtSnapshot: () => snapshots?.isStartingUp === true,
      stopSignal: signalNumberOf(settings.stopSignal ?? 'SIGTERM')!,
      steps,
      startDelayUs: () => snapshots?.delayAt(this.#world.now) ?? 0,
      onEnd() {
        snapshots?.setRunning(false);
        given.fileWatcher?.onEnd();
      },
      isFrozen: () =>
        this.#wantedStacks?.machine === name && this.#world.now >= this.#wantedStacks.atUs,
      readStacks: (link) => {
        const { onStacks, followsDelivery } = this.#wantedStacks!;
        onStacks(readStacks(link, sandbox.files, followsDelivery));
      },
      onPreempted: () => {
        this.whyInexact = `a thread of ${name} ran for 5 s without a system call, and was preempted`;
      },
      onRefused: (call) => getOrCreate(this.refusedCalls, given.name, () => new Set()).add(call),
      onProblem,
    };
  }

  /** Returns the host's port at which the scenario's own code reaches the machine while it runs. */
  async #serve({ machine, name }: CommandMachine): Promise<number> {
    const peers = new Set<Peer>();
    machine.onState = (state) => {
      if (state !== 'ended') return;
      this.#running.get(machine.name)?.kill();
      this.#running.delete(machine.name);
      for (const peer of peers) peer.reset();
      peers.clear();
    };
    const port = await this.#ports.listen(0, (socket) => {
      this.#outside.connect(socket, (peer) => {
        peers.add(peer);
        const current = this.#running.get(machine.name);
        const inner = current?.listeners.routes.get(this.#wiring.portsOf(name)[0]!);
        return inner === undefined ? undefined : current!.connections.accept(inner, peer);
      });
    });
    return port!;
  }
}
