/** `--kafka 4.4.0`: gets the jars of a release through the user's Maven, once. */

import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { findProgram } from '../processes/launch.ts';
import { cachePath } from '../processes/workspace.ts';
import { printable } from '../report/printable.ts';
import { UsageError } from './exit.ts';

/** What a version without a patch number means. It is fixed, so that a command replays. */
const patches = ['3.7.2', '3.8.1', '3.9.1', '4.0.1', '4.1.2', '4.2.0', '4.3.1', '4.4.0'];
const fetchesWithinMs = 900_000;

export const isVersion = (text: string): boolean => /^\d+\.\d+(\.\d+)?$/.test(text);

const pomOf = (version: string): string => `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>ordeal</groupId><artifactId>apache-kafka</artifactId><version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId>
      <version>${version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version>
    </dependency>
  </dependencies>
</project>`;

/** The folder of its jars. Throws a UsageError. */
export function fetchedRelease(given: string): string {
  const version =
    patches.find((one) => one.startsWith(`${given}.`)) ?? given.replace(/^\d+\.\d+$/, '$&.0');
  const folder = cachePath(join('apache-kafka', version));
  if (existsSync(folder)) return folder;
  const maven = findProgram('mvn', '.');
  if (maven === undefined)
    throw new UsageError(
      `--kafka: mvn is not on the PATH: install Maven to get Apache Kafka ${version}, or give the folder of a distribution`,
    );
  writeSync(2, `Getting Apache Kafka ${version} with Maven, once…\n`);
  let draft: string | undefined;
  try {
    mkdirSync(dirname(folder), { recursive: true });
    draft = mkdtempSync(`${folder}-`);
    writeFileSync(join(draft, 'pom.xml'), pomOf(version));
    const words = [
      '--batch-mode',
      '--quiet',
      'dependency:copy-dependencies',
      '-DoutputDirectory=libs',
    ];
    const { status, stdout, stderr, error } = spawnSync(maven, words, {
      cwd: draft,
      timeout: fetchesWithinMs,
    });
    if (status !== 0)
      throw error ?? new Error(/ERROR\S* (.*)/.exec(String(stdout))?.[1] ?? String(stderr));
    renameSync(join(draft, 'libs'), folder);
  } catch (error) {
    // Another command may have been first.
    if (!existsSync(folder))
      throw new UsageError(
        `--kafka: Maven did not get Apache Kafka ${version} (${printable((error as Error).message.slice(0, 400))}): correct the version, or give the folder of a distribution`,
      );
  } finally {
    if (draft) rmSync(draft, { recursive: true, force: true });
  }
  return folder;
}
