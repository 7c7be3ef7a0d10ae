/**
 * The Linux namespaces of one instance. Its only link leads to a second network namespace, the
 * gateway, which has every other address and no further link. With loopback alone, a service that
 * listens on port 8080 of all addresses could not reach another on that port.
 *
 * In both, a port does not respond until it is allowed, not even with a reset. A connection to an
 * unexpected port therefore waits in the socket table, where it can be seen and then served.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import type { Address } from '../../host/network.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import { withKeptCapabilities, withoutPrivileges } from '../capabilities.ts';
import type { Root } from '../files/root.ts';
import { findTool } from '../launch.ts';
import { canKeepUsers, keepUsersIn } from '../user-namespace.ts';
import { scriptCommand, type Workspace } from '../workspace.ts';
import { Agent } from './agent.ts';
import { withOwnProcesses } from './own-processes.ts';
import { line, tool } from './shell.ts';

export const gatewayAddress = '198.19.255.1';
const ownAddress = '198.19.255.2';
/** The ports from here on are for outgoing connections. */
export const firstClientPort = 61_000;
const headerBytes = 300;
/** Only a program that starts after its ids are mapped has capabilities. */
const awaitingIds = ['/bin/sh', '-c', 'echo; read _; exec "$@"', 'sh'];

/** Root with all capabilities needs no user namespace. */
export type Privilege = 'root' | 'user';

export interface NamespaceParts {
  readonly workspace: Workspace;
  readonly privilege: Privilege;
  readonly root: Root;
  /** Null if it stays on the host's network, and has only files and processes of its own. */
  readonly onConnect: ((address: Address, socket: Socket) => void) | null;
}

export class Namespace {
  gateway!: Agent;
  /** It serves the process's loopback addresses, and connects to its ports. */
  inner!: Agent;
  readonly #parts: NamespaceParts;
  readonly #folder: string;
  readonly #server: Server = createServer((socket) => this.#accept(this.#own(socket)));
  readonly #sockets = new Set<Socket>();

  constructor(parts: NamespaceParts) {
    this.#parts = parts;
    this.#folder = parts.workspace.numberedFolder();
  }

  /** Throws the error of the command that failed. Call `close` in either case. */
  async start(): Promise<void> {
    if (this.#parts.onConnect === null) {
      const file = join(this.#folder, 'files.sh');
      writeFileSync(file, ['set -e', ...this.#mounting(), 'echo', 'read _'].join('\n'));
      this.inner = this.#first('mi', ['/bin/sh', file]);
      return this.#awaitFirst(this.inner);
    }
    const [outbound, inbound] = [join(this.#folder, 'out'), join(this.#folder, 'in')];
    await new Promise<void>((done, fail) => this.#server.on('error', fail).listen(outbound, done));
    const [ipPath, unshare] = [tool('ip'), tool('unshare')];
    const ip = (words: string): string => line([ipPath, ...words.split(' ')]);
    const agent = scriptCommand('namespace-agent.js');
    const script = (lines: readonly string[], ...args: string[]): string[] => {
      const text = ['set -e', ip('link set lo up'), ...lines, `exec ${line([...agent, ...args])}`];
      const file = join(this.#folder, `${args[0]}.sh`);
      writeFileSync(file, text.join('\n'));
      return ['/bin/sh', file];
    };
    // A kernel without these rules refuses an unexpected port at once, and its name is not known.
    const silent = (family: string, lastPort: number): string =>
      ['add pref 100 lookup local', 'del pref 0']
        .concat(`add pref 50 iif lo ipproto tcp sport 1-${lastPort} blackhole`)
        .map((rule) => ip(`${family} rule ${rule}`))
        .join(' && ');
    const gateway = [
      // A small socket table of its own is quicker to read.
      optional(setting('tcp_child_ehash_entries', '1024')),
      optional(silent('-4', 65_534)),
    ];
    this.gateway = this.#first(
      'nm',
      script(
        [ip(`address add ${gatewayAddress}/32 dev lo`), ...gateway],
        ...['gateway', ipPath, outbound, gatewayAddress],
      ),
    );
    await this.#awaitFirst(this.gateway);
    const inGateway = (words: string): string => `${line(this.#entering('-n'))} ${ip(words)}`;
    const clientPorts = setting('ip_local_port_range', `${firstClientPort} 65534`);
    const inner = [
      ip(`link add eth0 type veth peer name eth0 netns ${this.gateway.pid}`),
      ip(`address add ${ownAddress}/30 dev eth0`),
      ip('link set eth0 up'),
      ip(`route add default via ${gatewayAddress}`),
      inGateway('link set eth0 up'),
      inGateway(`route add ${ownAddress}/32 dev eth0 table local`),
      inGateway('route add local default dev lo'),
      optional(setting('ip_unprivileged_port_start', '0')),
      optional(setting('tcp_tw_reuse', '1')),
      optional([clientPorts, ...['-4', '-6'].map((one) => silent(one, firstClientPort - 1))]),
      ...this.#mounting(),
    ];
    this.inner = new Agent([
      ...this.#entering('-n', '-m', ...this.#user),
      ...[unshare, '-nmi'],
      ...script(inner, 'inner', ipPath, outbound, inbound),
    ]);
    await this.inner.acknowledged();
  }

  /** The command line that runs `words` inside, as the present user, in one process group. */
  enter(words: readonly string[], cwd: string, env: Launch['env'] = {}): string[] {
    const ids = [`--map-user=${process.getuid!()}`, `--map-group=${process.getgid!()}`];
    const isMapped = this.#user.length > 0 && !this.#keepsUsers;
    return [
      ...[tool('nsenter'), '-t', String(this.inner.pid), '-m', '-i', ...this.#user],
      ...(this.#parts.onConnect ? ['-n'] : []),
      ...(existsSync(join(this.#folder, 'pids')) ? withOwnProcesses(this.#parts.root, env) : []),
      ...[tool('unshare'), ...(isMapped ? ids : [])],
      ...[`--root=${this.#parts.root.path}`, `--wd=${cwd}`, '--'],
      ...(isMapped ? [] : this.#keepsUsers ? withKeptCapabilities() : withoutPrivileges()),
      ...words,
    ];
  }

  /** Connects to a loopback address inside. */
  connect({ host, port }: Address): Socket {
    const socket = this.#own(connect(join(this.#folder, 'in')));
    socket.write(`${host} ${port}`.padEnd(headerBytes));
    return socket;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await Promise.all([this.inner?.close(), this.gateway?.close()]);
  }

  /** Starts the process that creates these kinds of namespaces, and a user namespace if needed. */
  #first(kinds: string, words: readonly string[]): Agent {
    const user = this.#hasPower ? '' : this.#keepsUsers ? 'U' : 'r';
    const unshare = [tool('unshare'), `-${user}${kinds}`, ...(user === 'U' ? awaitingIds : [])];
    return new Agent([...(this.#parts.root.shared?.prefix ?? []), ...unshare, ...words]);
  }

  async #awaitFirst(agent: Agent): Promise<void> {
    await agent.acknowledged();
    if (this.#hasPower || !this.#keepsUsers) return;
    keepUsersIn(agent.pid);
    await agent.resume();
  }

  get #hasPower(): boolean {
    const { privilege, root } = this.#parts;
    return privilege === 'root' || (this.#keepsUsers && root.shared?.keepsUsers === true);
  }

  #mounting(): string[] {
    const { root } = this.#parts;
    const [mount, mkdir] = [
      [tool('mount'), '-n'],
      [tool('mkdir'), '-p'],
    ];
    const mounts = root.mounts.flatMap((one) => {
      const { source, target, isFile, mayFail } = one;
      const create = isFile
        ? `${line([...mkdir, dirname(target)])}; (set -C; : >${line([target])})`
        : line([...mkdir, target]);
      const bind = line([...mount, '--rbind', source, target]);
      const [type, options] = root.argumentsOf(one);
      // A mount that is hidden, or that the user may not reach, cannot be written either.
      const readOnly = [
        target,
        ...root.mountsIn(source).map((it) => target + it.slice(source.length)),
      ]
        .map((it) => `${line([...mount, '-o', 'remount,bind,ro', it])} || [ ! -w ${line([it])} ]`)
        .join('; ');
      const typed = line([...mount, '-t', type, '-o', options, source, target]);
      const bound = one.isReadOnly || type ? `${bind}; ${readOnly}` : bind;
      const ifAllowed = `if ${bind}; then ${readOnly}; fi`;
      return [
        `[ -e ${line([target])} ] || { ${create}; }`,
        type ? `${typed} || { ${bound}; }` : mayFail ? ifAllowed : bound,
      ];
    });
    // A container that hides parts of /proc allows no new one.
    const withProc = line([tool('unshare'), '-pf', '--mount-proc', 'true']);
    return [...mounts, optional([withProc, `: >${line([this.#folder])}/pids`])];
  }

  get #keepsUsers(): boolean {
    return this.#parts.privilege === 'user' && canKeepUsers() && findTool('setpriv') !== undefined;
  }

  get #user(): string[] {
    return this.#parts.privilege === 'root' ? [] : ['-U', '--preserve-credentials'];
  }

  #entering(...flags: string[]): string[] {
    return [tool('nsenter'), '-t', String(this.gateway.pid), ...flags];
  }

  #accept(socket: Socket): void {
    const readHeader = (): void => {
      const header: Buffer | null = socket.read(headerBytes);
      if (header === null) return;
      socket.off('readable', readHeader);
      const [host, port] = String(header).trim().split(' ');
      this.#parts.onConnect!({ host: host!, port: Number(port) }, socket);
    };
    socket.on('readable', readHeader);
  }

  #own(socket: Socket): Socket {
    this.#sockets.add(socket);
    // `close` follows an error.
    return socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
  }
}

const setting = (name: string, value: string): string =>
  `echo '${value}' >/proc/sys/net/ipv4/${name}`;

const optional = (commands: string | readonly string[]): string =>
  `{ ${[commands].flat().join(' && ')}; } 2>/dev/null || :`;
