/** `ordeal worker`: runs trials of whatever sweep hands them out over a queue. */
import { counted } from '../../report/format.ts';
import { exitCode } from '../../sweep/exit.ts';
import { interruption } from '../../sweep/interruption.ts';
import { openEngine } from '../../sweep/queue/engine.ts';
import { takeChunks } from '../../sweep/queue/take-chunks.ts';
import { workersOf } from '../../sweep/workers/with-workers.ts';

export interface WorkerFlags {
  readonly queue: string;
  readonly workers?: string;
}

export async function worker(flags: WorkerFlags): Promise<number> {
  const count = workersOf(flags.workers);
  const interrupt = interruption();
  const engine = await openEngine(flags.queue, interrupt.signal);
  process.stdout.write(`${engine.name}: ready for trials\n`);
  let lastRejection = '';
  try {
    await takeChunks(engine, count, interrupt.signal, (reply) => {
      if ('results' in reply) {
        const failed = reply.results.filter(({ record }) => record.verdict === 'fail').length;
        process.stdout.write(`${counted(reply.results.length, 'run')}, ${failed} failed\n`);
      } else if (reply.rejected !== lastRejection) {
        lastRejection = reply.rejected;
        process.stderr.write(`ordeal: a sweep cannot use this worker: ${reply.rejected}\n`);
      }
    });
    return exitCode.interrupted;
  } finally {
    interrupt.release();
  }
}
