/**
 * What a cluster on this computer must keep to go on: how many nodes, their ports, its identity.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { portCount } from '../live/layout.ts';
import { takenPort } from '../live/ports.ts';
import { UsageError } from './exit.ts';
import { problemOf } from './problem.ts';

const fileSchema = z.strictObject({
  clusterId: z.string().length(22),
  brokers: z.int(),
  port: z.int(),
  /** Of each node; those beside the first are `disk2`, `disk3`, … in its folder. */
  logDirectories: z.int().min(1).default(1),
});

const fileName = 'cluster.json';

export interface LocalCluster extends z.output<typeof fileSchema> {
  readonly directory: string;
}

/**
 * Throws a UsageError where somebody listens on a port that a new cluster would have for good: the
 * folder would be left to a cluster that never was.
 */
export async function checkPorts(directory: string, brokers: number, port: number): Promise<void> {
  if (existsSync(join(directory, fileName))) return;
  makeDirectory(directory);
  const last = port + portCount(brokers) - 1;
  const taken = await takenPort(port, last);
  if (taken === null) return;
  throw new UsageError(
    `--port: port ${taken} is in use, and the cluster needs ${port} to ${last}: use ` +
      'another port, or stop the process that listens there',
  );
}

/**
 * The cluster kept in `directory`, made there if there is none. A different size or port is a usage
 * error, and so are fewer log directories: more may be added (null: as they are).
 */
export function localCluster(
  directory: string,
  brokers: number,
  port: number,
  logDirectories: number | null = null,
): LocalCluster {
  const file = join(directory, fileName);
  if (!existsSync(file)) {
    makeDirectory(directory);
    const clusterId = randomBytes(16).toString('base64url');
    return written(file, { clusterId, brokers, port, logDirectories: logDirectories ?? 1 });
  }
  const kept = readClusterFile(file);
  if (kept.brokers !== brokers) throw differs(file, '--brokers', kept.brokers, brokers);
  if (kept.port !== port) throw differs(file, '--port', kept.port, port);
  if (logDirectories === null || logDirectories === kept.logDirectories) {
    return { ...kept, directory };
  }
  if (logDirectories < kept.logDirectories) {
    throw differs(file, '--log-dirs', kept.logDirectories, logDirectories);
  }
  return written(file, { ...kept, logDirectories });
}

function written(file: string, cluster: z.output<typeof fileSchema>): LocalCluster {
  try {
    writeFileSync(file, `${JSON.stringify(cluster, null, 2)}\n`);
  } catch (error) {
    throw new UsageError(`--data: ${(error as Error).message}`);
  }
  return { ...cluster, directory: dirname(file) };
}

function makeDirectory(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    throw new UsageError(`--data: ${(error as Error).message}`);
  }
}

function readClusterFile(file: string): z.output<typeof fileSchema> {
  try {
    return fileSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (error) {
    throw new UsageError(`--data: ${file} is damaged: ${problemOf(error)}`);
  }
}

function differs(file: string, flag: string, kept: number, given: number): UsageError {
  return new UsageError(
    `${flag}: ${file} was created with ${kept}, not ${given}: use ${flag} ${kept} or ` +
      'another --data',
  );
}
