/** Apache Kafka and `serve` at the same time, for a script that removes both however it ends. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Apache, type Cluster, startApache, startOurs } from './clusters.ts';
import { Partner } from './perform.ts';

export const exitCode = {
  ok: 0,
  unexplained: 1,
  usage: 64,
  unavailable: 69,
  interrupted: 130,
} as const;

const howToGetJars = `Apache Kafka is needed for the comparison. With Maven, a pom.xml that depends on
  org.apache.kafka:kafka_2.13:4.4.0, org.apache.kafka:kafka-tools:4.4.0, org.slf4j:slf4j-nop:1.7.36
and
  mvn dependency:copy-dependencies -DoutputDirectory=lib
put the jars into lib; then give --kafka lib`;

function unavailable(why: string): never {
  console.error(`${why}\n\n${howToGetJars}`);
  process.exit(exitCode.unavailable);
}

/** By `--kafka`, or by the environment's KAFKA_LIB. Ends the process where there is none. */
export function findKafka(given = process.env.KAFKA_LIB): { jars: string; version: string } {
  const jars = resolve(given ?? '');
  const version = versionIn(jars, given);
  expectJava();
  return { jars, version };
}

function versionIn(jars: string, given: string | undefined): string {
  if (given === undefined || given === '') {
    unavailable('neither --kafka nor KAFKA_LIB says where Kafka’s jars are');
  }
  const names = existsSync(jars) ? readdirSync(jars) : [];
  const server = names.map((name) => /^kafka_2\.13-(.+)\.jar$/.exec(name)?.[1]).find(Boolean);
  if (server === undefined) unavailable(`no kafka_2.13 jar in ${jars}`);
  return server;
}

function expectJava(): void {
  try {
    execFileSync('java', ['-version'], { stdio: 'ignore' });
  } catch {
    unavailable('there is no java on the path; Kafka 4 needs Java 17');
  }
}

export async function withClusters<T>(
  kafka: Apache,
  work: (partners: readonly [apache: Partner, ours: Partner]) => Promise<T>,
): Promise<T> {
  const removals: (() => Promise<void>)[] = [];
  const remove = async (): Promise<void> => {
    await Promise.all(removals.splice(0).map((each) => each()));
  };
  let isEnding = false;
  const end = (code: number): void => {
    // Once is enough: who is impatient would leave processes and folders behind.
    if (isEnding) return;
    isEnding = true;
    void remove().finally(() => process.exit(code));
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => end(exitCode.interrupted));
  }
  process.on('uncaughtException', (error) => {
    console.error(error);
    end(exitCode.unexplained);
  });
  const onRemoval = (removal: () => Promise<void>): void => void removals.push(removal);
  const startMs = Date.now();
  const keep = async (starting: Promise<Cluster>): Promise<Partner> => {
    const cluster = await starting;
    const partner = new Partner(cluster, startMs);
    await partner.untilReady();
    return partner;
  };
  try {
    // One after the other: each takes the neighbouring ports that it finds free.
    const ours = await keep(startOurs(onRemoval, kafka.isSecured));
    const apache = await keep(startApache(kafka, onRemoval));
    console.log(`both clusters are ready (${Math.round((Date.now() - startMs) / 1000)} s)`);
    return await work([apache, ours]);
  } finally {
    await remove();
  }
}
