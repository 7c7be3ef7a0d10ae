/** Starts `bin/namespace-agent.js` in a new namespace, and sends it commands. */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

export class Agent {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;
  #errors = '';

  constructor([program, ...args]: readonly string[]) {
    this.#child = spawn(program!, args, {
      detached: true,
      env: { ...process.env, NODE_OPTIONS: '', LC_ALL: 'C', DENO_NO_UPDATE_CHECK: '1' },
    });
    this.#closed = once(this.#child, 'close').catch(String);
    this.#child.stdin.on('error', () => {});
    this.#child.stderr.on('data', (chunk: Buffer) => {
      this.#errors = (this.#errors + String(chunk)).slice(-1_000);
    });
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** Waits for its next line. Throws its last error if it has ended. */
  async acknowledged(): Promise<void> {
    if (!(await this.#lines.next()).done) return;
    await this.#closed;
    throw new Error(this.#errors.trim().split('\n').at(-1) || 'its helper process has ended');
  }

  /** `allow` lets the port respond. `listen` also relays the connections to it. */
  send(command: 'listen' | 'allow', port: number): Promise<void> {
    this.#child.stdin.write(`${command} ${port}\n`);
    return this.acknowledged();
  }

  /** Lets the shell that waits for its map of ids start the agent. */
  resume(): Promise<void> {
    this.#child.stdin.write('\n');
    return this.acknowledged();
  }

  async close(): Promise<void> {
    this.#child.stdin.end();
    await this.#closed;
  }
}
