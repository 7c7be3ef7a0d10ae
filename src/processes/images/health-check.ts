/** Runs the `healthCheck` of a machine beside each of its processes, until it has succeeded once. */

import type { Host } from '../../host/host.ts';
import type { Message, Send } from '../virtual/link.ts';

export const checksEveryUs = 1_000_000;
/** Docker's default. */
const endsWithinUs = 30_000_000;

export const bytesOfCheck = (words: readonly string[]): Uint8Array =>
  Buffer.from(`${words.join('\0')}\0`);

export class HealthCheck {
  /** Null once the check has succeeded. */
  whyUnhealthy: string | null = 'its healthCheck has not ended';
  readonly #bytes: Uint8Array;
  #onResult: (() => void) | undefined;

  constructor(words: readonly string[]) {
    this.#bytes = bytesOfCheck(words);
  }

  /** Call it for each process of the machine. A check waits until `mayRun` returns true. */
  start({ timers }: Host, send: Send, mayRun: () => boolean): void {
    const later = (): unknown => this.whyUnhealthy && timers.after(checksEveryUs, run);
    const run = (): void => {
      if (!mayRun()) return void later();
      // The same message kills a check that still runs.
      const check = (): void => send('check', 0, 0, this.#bytes);
      const limit = timers.after(endsWithinUs, check);
      this.#onResult = () => {
        limit.cancel();
        later();
      };
      check();
    };
    later();
  }

  /** Call it for the message `check`. */
  apply({ value: code, bytes }: Message): void {
    const output = String(bytes).trim().replaceAll('\n', ' | ');
    this.whyUnhealthy =
      code === 0 ? null : `its healthCheck fails with exit code ${code}${output && ` (${output})`}`;
    this.#onResult?.();
  }
}
