/** `ordeal try`: sends one input to the services of a scenario, and prints what it caused. */

import { createReadStream } from 'node:fs';
import type { TryRequest, TryResult } from '../../init/try/result.ts';
import { tryText } from '../../init/try/text.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { type Round, watching } from '../../sweep/watch/watch.ts';
import { describe } from '../../sweep/workers/describe.ts';
import { withWorkers } from '../../sweep/workers/with-workers.ts';
import { WorkerStalled } from '../../sweep/workers/worker-process.ts';
import { Workers } from '../../sweep/workers/workers.ts';

export interface TryFlags {
  readonly sample?: string;
  readonly input?: string;
  readonly json?: boolean;
  readonly watch?: boolean;
}

const mostMebibytes = 64;

/** Returns the exit code. Throws a UsageError. */
export async function tryCommand(name: string | undefined, flags: TryFlags): Promise<number> {
  const scenario = name ?? (await onlyScenario());
  const piped = flags.sample === '-' ? await sampleOf(process.stdin) : undefined;
  const run = ({ keep, outdated }: Round): Promise<number> => {
    const workers = new Workers(1, { keep, showsProgress: true });
    const print = async (): Promise<number> => {
      const sample = piped ?? (flags.sample && (await sampleOf(createReadStream(flags.sample))));
      await describe(workers, scenario);
      const request: TryRequest = { scenario, sample, input: flags.input };
      const result = (await workers.request('try', request)) as TryResult;
      process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : tryText(result));
      return result.handled && result.unchecked.length === 0 ? exitCode.ok : exitCode.inconclusive;
    };
    return withWorkers([workers], () => print().catch(printStall), outdated);
  };
  return flags.watch ? watching({ outputs: ['reports'], workers: 1 }, run) : run({ startedMs: 0 });
}

function printStall(error: unknown): number {
  if (!(error instanceof WorkerStalled)) throw error;
  process.stderr.write(`ordeal: ${error.message}: a service may be in an endless loop\n`);
  return exitCode.inconclusive;
}

async function onlyScenario(): Promise<string> {
  const own = (await import('../../sweep/default-scenarios.ts')).ownScenarios();
  if (own.length === 1) return own[0]!;
  throw new UsageError(
    own.length === 0
      ? 'try: there is no scenario in scenarios/: name a file, or run ordeal init'
      : `try: name one of ${own.join(', ')}`,
  );
}

/** In Base64. */
async function sampleOf(stream: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of stream) {
      bytes += chunk.length;
      if (bytes > mostMebibytes << 20)
        throw new Error(`it is larger than ${mostMebibytes} MiB: use a part of it`);
      chunks.push(chunk);
    }
  } catch (error) {
    throw new UsageError(`--sample: ${(error as Error).message}`);
  }
  return Buffer.concat(chunks).toString('base64');
}
