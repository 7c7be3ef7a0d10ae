/** `--kafka`: finds Java and the jars of Apache Kafka, and reads the files of its nodes. */

import { spawnSync } from 'node:child_process';
import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  writeSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { findProgram } from '../processes/launch.ts';
import { withoutShim } from '../processes/toolchain/search-path.ts';
import { cachedOutput } from '../processes/virtual/cached-output.ts';
import { printable } from '../report/printable.ts';
import type { ApacheKafka, LogFiles } from '../trial/run/distribution.ts';
import { isBefore } from '../trial/scenario/apache-versions.ts';
import { fetchedRelease, isVersion } from './apache-releases.ts';
import { UsageError } from './exit.ts';
import { checkHost } from './processes.ts';
import type { KeptTrial } from './results/result-folder.ts';
import type { TrialRunner } from './trial/request.ts';

const leastJava = 17;
const progressEveryMs = 10_000;

const files: LogFiles = {
  list: (folder) => unlessGone(() => readdirSync(folder)) ?? [],
  read(path, position) {
    const file = unlessGone(() => openSync(path, 'r'));
    if (file === undefined) return new Uint8Array();
    try {
      const bytes = new Uint8Array(Math.max(0, fstatSync(file).size - position));
      return bytes.subarray(0, bytes.length && readSync(file, bytes, 0, bytes.length, position));
    } finally {
      closeSync(file);
    }
  },
};

function unlessGone<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    if (/^ENO(ENT|TDIR)$/.test((error as { code?: string }).code ?? '')) return undefined;
    throw error;
  }
}

/** `given` is a release, or `FROM:TO` for an upgrade. Throws a UsageError. */
export function apacheKafkaIn(given: string): ApacheKafka {
  const parts = existsSync(given) ? [given] : given.split(':');
  if (parts.length > 2) throw new UsageError('--kafka: an upgrade has two releases, as in 3.9:4.4');
  const [from, upgrade] = parts.map(releaseIn) as [ApacheKafka, ApacheKafka?];
  if (upgrade && !isBefore(from.version, upgrade.version))
    throw new UsageError(
      `--kafka: ${upgrade.version} is not newer than ${from.version}: to test a downgrade, set apache.upgrade to 'roll-back'`,
    );
  return upgrade ? { ...from, upgrade } : from;
}

function checkVersion(version: string): string {
  if (!isBefore(version, '3.7')) return version;
  throw new UsageError(
    `--kafka: Apache Kafka ${version} is too old: use a version from 3.7 to 4.4`,
  );
}

/** `given` is a version, a distribution, or a folder with its jars. */
function releaseIn(given: string): ApacheKafka {
  const folder =
    isVersion(given) && !existsSync(given) ? fetchedRelease(checkVersion(given)) : given;
  const [found] = [join(folder, 'libs'), folder].flatMap((jars) =>
    files.list(jars).flatMap((name) => {
      const version = /^kafka_[\d.]+-(\d[\w.]*(?:-SNAPSHOT)?)\.jar$/.exec(name)?.[1];
      return version === undefined ? [] : [{ version, jars: resolve(jars) }];
    }),
  );
  if (found === undefined)
    throw new UsageError(
      `--kafka: ${resolve(folder)} has no kafka_2.13-<version>.jar, and neither has its folder libs: give the folder of a Kafka distribution, or a version such as 4.4.0`,
    );
  checkVersion(found.version);
  const { JAVA_HOME: home } = process.env;
  const java = findProgram(home ? join(home, 'bin/java') : 'java', '.');
  if (java === undefined)
    throw new UsageError(
      `--kafka: java is not ${home ? 'in JAVA_HOME' : 'on the PATH'}: install Java ${leastJava} or later`,
    );
  const names = files
    .list(found.jars)
    .filter((name) => name.endsWith('.jar'))
    .sort();
  const inputs = [java, ...names.map((name) => join(found.jars, name))];
  let saidMs = performance.now();
  return {
    ...found,
    names,
    java: realpathSync(withoutShim(java, '.')),
    files,
    outputOf: (job) => cachedOutput(job, inputs),
    onProgress(text) {
      if (performance.now() - saidMs < progressEveryMs) return;
      saidMs = performance.now();
      writeSync(2, `${printable(text)}\n`);
    },
  };
}

/** Call it before any trial. Throws a UsageError. */
export async function checkApacheKafka(folder: string): Promise<void> {
  const { java } = apacheKafkaIn(folder);
  const said = spawnSync(java, ['-version'], { encoding: 'utf8', timeout: 30_000 }).stderr ?? '';
  if (!(Number(/version "(\d+)/.exec(said)?.[1]) >= leastJava))
    throw new UsageError(
      `--kafka: ${java} is not Java ${leastJava} or later: set JAVA_HOME to one`,
    );
  await checkHost();
}

/** With a `folder`, the runner's trials run on Apache Kafka. Throws a UsageError. */
export async function onApacheKafka(
  runner: TrialRunner,
  folder: string | undefined,
  kept: KeptTrial | null,
): Promise<TrialRunner> {
  if (folder === undefined && kept?.apacheVersion)
    throw new UsageError(
      `--kafka: that trial ran on Apache Kafka ${kept.apacheVersion}: give its folder or its version`,
    );
  if (folder === undefined) return runner;
  await checkApacheKafka(folder);
  return { count: runner.count, run: (request) => runner.run({ ...request, kafka: folder }) };
}
