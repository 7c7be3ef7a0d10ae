/**
 * `cluster()`: a real cluster on this computer for the length of a test. It runs in a process of
 * its own, which ends with this one. What the test says goes over the channel between the two.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Condition } from '../condition.ts';
import type { LiveFaultInput } from '../faults/registry.ts';
import type { FaultReport } from '../injections.ts';
import type { ClusterState } from '../state.ts';
import type { Answer, Call, Started } from './messages.ts';
import type { ClusterOptions } from './options.ts';

/** An injected fault. With `await using`, it ends at the end of the block. */
export interface InjectedFault extends FaultReport, AsyncDisposable {
  /** Ends the fault and returns its effect. */
  end(): Promise<FaultReport>;
}

/** A live cluster on this computer, as `cluster()` returns it. */
export interface Cluster extends AsyncDisposable {
  /** `127.0.0.1:20001`, one for each broker. */
  readonly brokers: readonly string[];
  /** The same for `bootstrap.servers`: `127.0.0.1:20001,127.0.0.1:20002`. */
  readonly bootstrap: string;
  /** `bootstrap.servers` for each listener, by its name. */
  readonly listeners: Readonly<Record<string, string>>;
  /** The warnings about the settings. They are also printed to stderr. */
  readonly warnings: readonly string[];
  /** The brokers' data directory. */
  readonly data: string;
  /** The URL of the control API; null unless the option `control` was set. */
  readonly control: string | null;
  /**
   * Injects a fault now. It lasts for `durationMs`, or until it is ended. Rejects with a RangeError
   * if the target matches no broker.
   */
  inject(fault: LiveFaultInput): Promise<InjectedFault>;
  /** Schedules the faults of a plan, each `atMs` from now. Does not wait for them. */
  play(plan: { readonly faults: readonly LiveFaultInput[] }): Promise<FaultReport[]>;
  /** Lists all faults so far, with their effects. */
  faults(): Promise<FaultReport[]>;
  /** Ends all active faults and cancels the scheduled ones. */
  endFaults(): Promise<FaultReport[]>;
  state(): Promise<ClusterState>;
  /** Resolves when the condition holds. Rejects after `timeoutMs`, 30 s by default. */
  waitFor(condition: Condition, options?: { readonly timeoutMs?: number }): Promise<ClusterState>;
  /**
   * Starts another broker and, unless `rebalance` is false, moves its share of the replicas to it.
   * Resolves when that is done. The new broker is the last of `brokers`.
   */
  addBroker(options?: {
    readonly id?: number;
    readonly rebalance?: boolean;
    readonly timeoutMs?: number;
  }): Promise<ClusterState>;
  /**
   * Moves all replicas off a broker, such as `b4`, then stops and unregisters it. A voter keeps
   * running as a controller. Rejects with a RangeError if too few brokers would remain.
   */
  removeBroker(name: string, options?: { readonly timeoutMs?: number }): Promise<ClusterState>;
  /** Stops the cluster and deletes its data directory if that is temporary. */
  close(): Promise<void>;
}

/** Starts a live cluster, with three brokers by default. Resolves when it is ready for clients. */
export async function cluster(options: ClusterOptions = {}): Promise<Cluster> {
  const link = new Link();
  try {
    return clusterOver(link, (await link.ask('start', options)) as Started);
  } catch (error) {
    link.end();
    throw error;
  }
}

function clusterOver(link: Link, started: Started): Cluster {
  const { state, warnings, directory, isTemporary, control } = started;
  if (isTemporary) link.onExit = () => rmSync(directory, { recursive: true, force: true });
  const ask = <T>(does: string, input: unknown = {}): Promise<T> => link.ask(does, input) as never;
  const close = async (): Promise<void> => {
    if (!isTemporary && link.isOpen) await ask('stop');
    await link.end();
  };
  const inject = async (fault: LiveFaultInput): Promise<InjectedFault> => {
    const report = await ask<FaultReport>('inject', fault);
    const end = () => ask<FaultReport>('end', { id: report.id });
    return { ...report, end, [Symbol.asyncDispose]: async () => void (await end()) };
  };
  const change = async (does: string, input: object): Promise<ClusterState> => {
    const after = await ask<ClusterState>(does, input);
    Object.assign(made, addressesOf(after));
    return after;
  };
  const made: Cluster = {
    ...addressesOf(state),
    warnings,
    data: directory,
    control,
    inject,
    play: ({ faults }) => ask('play', { faults }),
    faults: () => ask('faults'),
    endFaults: () => ask('endAll'),
    state: () => ask('state'),
    waitFor: (until, { timeoutMs } = {}) => ask('waitFor', { until, timeoutMs }),
    addBroker: (options = {}) => change('addBroker', options),
    removeBroker: (name, options) => change('removeBroker', { ...options, name }),
    close,
    [Symbol.asyncDispose]: close,
  };
  return made;
}

function addressesOf({ brokers, bootstrap }: ClusterState) {
  const names = Object.keys(brokers[0]?.listeners ?? {});
  const onListener = (name: string): string => brokers.map((one) => one.listeners[name]).join(',');
  return {
    brokers: brokers.map(({ address }) => address),
    bootstrap,
    listeners: Object.fromEntries(names.map((name) => [name, onListener(name)])),
  };
}

/**
 * What the cluster's process runs. The package has an entry for it; in a
 * checkout the command brings it up to date, whether this module is a source or was built.
 */
const top = import.meta.url.endsWith('.ts') ? '../../../' : '../../../../';
const isCheckout = existsSync(new URL(`${top}src/live/test-cluster/main.ts`, import.meta.url));
const [program, ...flags] = isCheckout
  ? [`${top}bin/ordeal.js`, '--ordeal-cluster']
  : ['../../../cluster-process.js'];
const entryFile = fileURLToPath(new URL(program!, import.meta.url));

interface Waiting {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
}

/**
 * The channel to the cluster's process. It keeps this one from ending only while something is
 * asked.
 */
class Link {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, Waiting>();
  readonly #ended: Promise<void>;
  #lastCall = 0;
  onExit = (): void => {};

  constructor() {
    this.#child = fork(entryFile, flags, {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      execArgv: [],
    });
    this.#child.on('message', (answer: Answer) => this.#answered(answer));
    this.#ended = new Promise((resolve) => {
      const over = (): void => {
        for (const { reject } of this.#waiting.values()) {
          reject(new Error('the cluster process has exited'));
        }
        this.#waiting.clear();
        this.onExit();
        resolve();
      };
      this.#child.once('exit', over);
      this.#child.once('error', over);
    });
  }

  get isOpen(): boolean {
    return this.#child.connected;
  }

  ask(does: string, input: unknown): Promise<unknown> {
    if (!this.isOpen) return Promise.reject(new Error('the cluster is closed'));
    const call = ++this.#lastCall;
    this.#keepAwake(true);
    return new Promise((resolve, reject) => {
      this.#waiting.set(call, { resolve, reject });
      this.#child.send({ call, does, input } satisfies Call);
    });
  }

  end(): Promise<void> {
    this.#keepAwake(true);
    if (this.isOpen) this.#child.disconnect();
    return this.#ended;
  }

  #answered(answer: Answer): void {
    const waiting = this.#waiting.get(answer.call);
    this.#waiting.delete(answer.call);
    if (this.#waiting.size === 0) this.#keepAwake(false);
    if (waiting === undefined) return;
    // An undefined result does not survive the channel.
    if (!('problem' in answer)) waiting.resolve(answer.result);
    else
      waiting.reject(
        Object.assign(new Error(answer.problem.message), { name: answer.problem.name }),
      );
  }

  /** On Bun the channel counts with the process, and has no say of its own. */
  #keepAwake(wanted: boolean): void {
    const how = wanted ? 'ref' : 'unref';
    this.#child[how]();
    this.#child.channel?.[how]?.();
  }
}
