import { UsageError } from '../exit.ts';
import type { DescribedScenario } from './described.ts';
import { WorkerLost, WorkerStalled } from './worker-process.ts';
import type { Workers } from './workers.ts';

/**
 * What a scenario is called, once a worker has loaded it and found it right. Throws a UsageError,
 * also for a module that ends the process it is loaded in or never comes to its end. A replay may
 * have the responses of a server that is not installed.
 */
export async function describe(
  workers: Workers,
  asked: string,
  isReplay = false,
): Promise<DescribedScenario> {
  try {
    const described = await workers.request('describe', asked);
    if (described.missingServer && !isReplay)
      throw new UsageError(`${asked}: ${described.missingServer}`);
    if (described.hasImages && workers.isWatching)
      process.stderr.write(
        'An edit reaches an image only by a build. After the build, save a file to run again.\n',
      );
    return described;
  } catch (error) {
    if (error instanceof WorkerStalled) {
      throw new UsageError(`${asked}: cannot be loaded: its top-level code does not finish`);
    }
    if (error instanceof WorkerLost) {
      throw new UsageError(`${asked}: cannot be loaded: ${error.message}`);
    }
    throw error;
  }
}
