/** `--kafka 4.4.0`: gets the jars of a release through the user's Maven, once. */

import { existsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { addEntry } from '../node-runtime/loader/disk-cache.ts';
import { cachePath } from '../processes/workspace.ts';
import { printable } from '../report/printable.ts';
import { UsageError } from './exit.ts';
import { fetchJars, mavenFor } from './maven.ts';

/** What a version without a patch number means. It is fixed, so that a command replays. */
const patches = ['3.7.2', '3.8.1', '3.9.1', '4.0.1', '4.1.2', '4.2.0', '4.3.1', '4.4.0'];

export const isVersion = (text: string): boolean => /^\d+\.\d+(\.\d+)?$/.test(text);

function remedyFor(problem: string, version: string): string {
  if (problem.includes('offline mode')) return 'let Maven go online once';
  const missing = /(not find artifact|Failure to find) \S+:kafka_|:kafka_\S+ was not found/;
  if (!missing.test(problem)) return 'fix that error';
  const remedy = "add that release to Maven's repository or mirror";
  return patches.includes(version) ? remedy : `correct the version, ${remedy}`;
}

/** The folder of its jars. Throws a UsageError. */
export function fetchedRelease(given: string): string {
  const version =
    patches.find((one) => one.startsWith(`${given}.`)) ?? given.replace(/^\d+\.\d+$/, '$&.0');
  const folder = cachePath(join('apache-kafka', version));
  if (existsSync(folder)) return folder;
  const maven = mavenFor(process.cwd());
  if (maven.commands.length === 0)
    throw new UsageError(
      `--kafka: mvn is not on the PATH, and the project has no mvnw: install Maven to get Apache Kafka ${version}, or give the folder of a distribution`,
    );
  writeSync(2, `Getting Apache Kafka ${version} with Maven, once…\n`);
  const artifacts = [`org.apache.kafka:kafka_2.13:${version}`, 'org.slf4j:slf4j-simple:1.7.36'];
  try {
    addEntry(folder, (aside) => fetchJars(maven, artifacts, aside));
  } catch (error) {
    const { message } = error as Error;
    // Another command may have been first.
    if (!existsSync(folder))
      throw new UsageError(
        `--kafka: Maven did not get Apache Kafka ${version} (${printable(message)}): ${remedyFor(message, version)}, or give the folder of a distribution`,
      );
  }
  return folder;
}
