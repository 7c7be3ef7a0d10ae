/** Runs the `command` machines of one trial. Each instance has its own loopback ports. */

import type { Socket } from 'node:net';
import { InvalidInputError } from '../harness/scenario/input-error.ts';
import type { Address } from '../host/network.ts';
import { placeholder, type RealMachine } from '../services/commands/fields.ts';
import type {
  CommandMachine,
  CommandRunner,
  RunningCommand,
  Strain,
} from '../services/commands/runner.ts';
import { isLoopback, type Launch, launchOf, type Wiring } from '../services/commands/wiring.ts';
import { addressName } from '../services/machines/router.ts';
import { servicesIn } from '../services/machines/schema.ts';
import type { World } from '../sim/world.ts';
import { awaitTurn, canAttribute, groupOf, listenFixed } from './fixed-ports.ts';
import { Incarnation, type IncarnationParts } from './incarnation.ts';
import { checkCommands, cwdOf, findProgram, inheritedEnv } from './launch.ts';
import { Pacer } from './pacer.ts';
import { loopback, Ports } from './ports.ts';
import { batched, ProcessGroup } from './process-group.ts';
import { Workspace } from './workspace.ts';

/** The set-up of the cluster runs faster than real time, and no clock may step back after it. */
const setUpMs = 60_000;

export class RealProcesses implements CommandRunner {
  readonly machines: Record<string, RealMachine> = {};
  readonly usedFixed = new Set<string>();
  /** Grows while it waits for a fixed port, as a sign of life. */
  waits = 0;
  readonly #world: World;
  readonly #ports = new Ports();
  /** The latest one of each machine. */
  readonly #running = new Map<string, Incarnation>();
  #wiring!: Wiring;
  #workspace: Workspace | undefined;
  #pacer: Pacer | undefined;

  /** It starts nothing. */
  constructor(world: World) {
    this.#world = world;
    world.network.kernel.epochMs = Date.now() - setUpMs;
  }

  async open(wiring: Wiring): Promise<void> {
    this.#wiring = wiring;
    checkCommands(wiring.layout);
    if (wiring.fixed.length > 0) await this.#openFixed(wiring);
    this.#workspace = new Workspace();
  }

  async add(given: CommandMachine): Promise<RunningCommand> {
    const { machine, settings, onOutput } = given;
    const world = this.#world;
    const port = await this.#ports.reserve();
    const scratch = this.#workspace!.folder(machine.name);
    const real = { address: `${loopback}:${port}`, host: loopback, port, scratch };
    this.machines[machine.name] = real;
    const served = this.#wiring.portsOf(given.name);
    const launches = launchesOf(given, served);
    const localOf = await this.#openBridges(machine.name, launches, served);
    const fill = await this.#placeholders(launches, real);
    const cwd = cwdOf(settings);
    const base = { ...inheritedEnv(), TMPDIR: this.#workspace!.folder(`${machine.name}.tmp`) };
    const steps = launches.map((launch) => (onLine: (line: string) => void) => {
      const local = this.#wiring.replace(launch, (address) => localOf(address)!);
      const { words, env } = mapTexts(local, fill);
      const program = findProgram(words[0]!, cwd, env.PATH) ?? words[0]!;
      const whole = { words: words.with(0, program), env: { ...base, ...env } };
      return new ProcessGroup(whole, cwd, this.#workspace!, onLine);
    });
    this.#pacer ??= new Pacer(world.network.kernel);
    const pacer = this.#pacer;
    pacer.align();
    world.pacer = pacer;
    const ready = settings.server?.ready;
    const parts: IncarnationParts = { pacer, ports: this.#ports, real, served, ready, steps };
    const current = (): Incarnation | undefined => this.#running.get(machine.name);
    // Not an event of the process: what it printed before a crash or a pause counts too.
    const post = pacer.queue((delayUs, run) => world.schedule(delayUs, 'output', run));
    machine.onState = (state) => current()?.become(state);
    return {
      localOf,
      whyNotReady: () => (current() ? current()!.whyNotReady : 'it has not started'),
      program: (host) => {
        const { incarnation } = machine;
        const onLine = batched(post, (line) => {
          host.log('info', line);
          onOutput(line, incarnation);
        });
        const started = new Incarnation(host, parts, current(), onLine);
        this.#running.set(machine.name, started);
        return started;
      },
    };
  }

  strain(chaosUs: number): Strain | null {
    return this.#pacer?.strain(chaosUs) ?? null;
  }

  async close(): Promise<void> {
    const all = [...this.#running.values()];
    for (const one of all) one.become('ended');
    await Promise.all(all.map(({ gone }) => gone));
    this.#world.pacer = null;
    await this.#ports.close();
    await this.#workspace?.close();
  }

  async #openBridges(
    machine: string,
    launches: readonly Launch[],
    served: readonly number[],
  ): Promise<RunningCommand['localOf']> {
    const wiring = this.#wiring;
    const local = new Map<string, Address>();
    const named = launches.flatMap((launch) => wiring.addressesIn(launch));
    for (const address of [...wiring.layout.brokers, ...named]) {
      if (local.has(addressName(address))) continue;
      const isOwn = isLoopback(address) && served.includes(address.port);
      const accept = (socket: Socket): void => hand(socket, this.#running.get(machine), address);
      const port = isOwn ? this.machines[machine]!.port : await this.#ports.listen(0, accept);
      local.set(addressName(address), { host: loopback, port: port! });
    }
    return (address) => local.get(addressName(address));
  }

  async #placeholders(
    launches: readonly Launch[],
    { port, scratch }: RealMachine,
  ): Promise<(text: string) => string> {
    const values = new Map(Object.entries({ port: String(port), scratch }));
    for (const name of new Set(JSON.stringify(launches).match(/(?<=\{\{)port[2-9](?=\}\})/g)))
      values.set(name, String(await this.#ports.reserve()));
    return (text) => text.replace(placeholder, (whole, name) => values.get(name) ?? whole);
  }

  async #openFixed({ fixed, layout }: Wiring): Promise<void> {
    const services = Object.entries(servicesIn(layout)).filter(([, { command }]) => command);
    if (!canAttribute && (services.length > 1 || services[0]![1].count > 1))
      throw new InvalidInputError(
        `addresses: only on Linux can several real processes share ${addressName(fixed[0]!)}: run one, or pass the address in env`,
      );
    await awaitTurn(this.#ports, () => {
      this.waits++;
      if (this.#world.failure !== null) throw this.#world.failure;
    });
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

function hand(socket: Socket, owner: Incarnation | undefined, address: Address): void {
  if (owner === undefined) socket.destroy();
  else owner.connect(socket, address);
}

const mapTexts = ({ words, env }: Launch, change: (text: string) => string): Launch => ({
  words: words.map(change),
  env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, change(value)])),
});

/** `server.prepare`, if there is one, and the command. Addresses are still the simulated ones. */
function launchesOf({ settings, defaultEnv }: CommandMachine, served: number[]): Launch[] {
  const own = launchOf(settings);
  const env: Record<string, string> = {
    HOST: loopback,
    SERVER_ADDRESS: loopback,
    // Otherwise a crash loses the output that explains it.
    PYTHONUNBUFFERED: '1',
    ...defaultEnv,
    ...own.env,
  };
  for (const name of ['PORT', 'SERVER_PORT'])
    if (env[name] === undefined || served.includes(Number(env[name]))) env[name] = '{{port}}';
  return [settings.server?.prepare, own.words]
    .filter((words) => words !== undefined)
    .map((words) =>
      mapTexts({ words, env }, (text) => text.replaceAll('{{brokers}}', defaultEnv.BROKERS ?? '')),
    );
}
