/**
 * The two clusters, three combined nodes each, on free ports of loopback and in temporary folders.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, ServedCluster } from '../../test/cli/served-cluster.ts';

export const nodeIds = [1, 2, 3] as const;

export interface Cluster {
  readonly name: 'apache' | 'ours';
  /** The broker's port of each node. */
  readonly ports: readonly number[];
  readonly controllerPorts: readonly number[];
  /** Open only in a secured cluster. */
  readonly saslPorts: readonly number[];
  /** What its processes said, for when one of them ends. */
  output(): string;
  /** Starts a node that ended. */
  revive(node: number): void;
}

/** Is told how to remove a cluster before any of its processes is started. */
export type OnRemoval = (remove: () => Promise<void>) => void;

class RemovedError extends Error {
  constructor() {
    super('the cluster was removed');
  }
}

export const saslUsers = ['nobody', 'viewer', 'writer'] as const;

/** An authorizer and a SASL listener. The plain listener stays, and its clients may do anything. */
function securedSettings(id: number, first: number): Record<string, string> {
  const address = (listener: number): string =>
    `127.0.0.1:${first + listener * nodeIds.length + id - 1}`;
  const users = saslUsers.map((user) => `user_${user}="password"`).join(' ');
  const module = (name: string): string => `org.apache.kafka.common.security.${name} required`;
  return {
    listeners: `PLAINTEXT://${address(0)},CONTROLLER://${address(1)},SASL://${address(2)}`,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
    'listener.name.sasl.plain.sasl.jaas.config': `${module('plain.PlainLoginModule')} ${users};`,
    'listener.name.sasl.scram-sha-256.sasl.jaas.config': `${module('scram.ScramLoginModule')};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
}

export async function startOurs(onRemoval: OnRemoval, isSecured = false): Promise<Cluster> {
  const cluster = await ServedCluster.prepare(9);
  let isRemoved = false;
  onRemoval(async () => {
    isRemoved = true;
    await cluster.remove();
  });
  const settings = Object.entries(isSecured ? securedSettings(1, cluster.port) : {});
  await cluster.startAll(...settings.flatMap(([name, value]) => ['--set', `${name}=${value}`]));
  return {
    name: 'ours',
    ports: nodeIds.map((id) => cluster.port + id - 1),
    controllerPorts: nodeIds.map((id) => cluster.port + nodeIds.length + id - 1),
    saslPorts: nodeIds.map((id) => cluster.port + 2 * nodeIds.length + id - 1),
    output: () => cluster.output,
    revive(node) {
      if (isRemoved) throw new RemovedError();
      cluster.startNode(node);
    },
  };
}

export interface Apache {
  readonly jars: string;
  readonly javaOptions: readonly string[];
  readonly isSecured?: boolean;
}

/** Apache Kafka out of the jars in a folder; resolves when the processes are started. */
export async function startApache(
  { jars, javaOptions, isSecured }: Apache,
  onRemoval: OnRemoval,
): Promise<Cluster> {
  const first = await freePorts(9);
  const folder = mkdtempSync(join(tmpdir(), 'differential-apache-'));
  const clusterId = randomBytes(16).toString('base64url');
  const java = ['-cp', join(jars, '*'), '-Xmx700m', ...javaOptions];
  const files = nodeIds.map((id) => {
    const file = join(folder, `node-${id}.properties`);
    writeFileSync(file, properties(id, first, join(folder, `data-${id}`), isSecured));
    return file;
  });
  const processes: ChildProcess[] = [];
  let isRemoved = false;
  let output = '';
  const start = (...arguments_: string[]): ChildProcess => {
    if (isRemoved) throw new RemovedError();
    const stdio = ['ignore', 'pipe', 'pipe'] as const;
    const child = spawn('java', [...java, ...arguments_], { cwd: folder, stdio: [...stdio] });
    for (const stream of [child.stdout!, child.stderr!]) {
      stream.on('data', (bytes) => {
        output += String(bytes);
      });
    }
    processes.push(child);
    return child;
  };
  onRemoval(async () => {
    isRemoved = true;
    // Its data is thrown away: no need to wait for a controlled shutdown.
    await Promise.all(processes.map(kill));
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  const format = ['kafka.tools.StorageTool', 'format', '-t', clusterId, '-c'];
  const codes = await Promise.all(
    files.map(async (file) => (await once(start(...format, file), 'exit'))[0]),
  );
  if (codes.some((code) => code !== 0)) throw new Error(`no storage was made: ${output}`);
  for (const file of files) start('kafka.Kafka', file);
  return {
    name: 'apache',
    ports: nodeIds.map((id) => first + id - 1),
    controllerPorts: nodeIds.map((id) => first + nodeIds.length + id - 1),
    saslPorts: nodeIds.map((id) => first + 2 * nodeIds.length + id - 1),
    output: () => output,
    revive: (node) => void start('kafka.Kafka', files[node - 1]!),
  };
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}

/** Defaults wherever an answer shows them. */
function properties(id: number, first: number, data: string, isSecured = false): string {
  const controller = (node: number): string => `127.0.0.1:${first + nodeIds.length + node - 1}`;
  const lines = {
    'process.roles': 'broker,controller',
    'node.id': id,
    'controller.quorum.voters': nodeIds.map((node) => `${node}@${controller(node)}`).join(','),
    listeners: `PLAINTEXT://127.0.0.1:${first + id - 1},CONTROLLER://${controller(id)}`,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': data,
    // Otherwise a response depends on whether a second has passed since the last assignment.
    'group.consumer.assignment.interval.ms': 0,
    'group.share.assignment.interval.ms': 0,
    ...(isSecured && securedSettings(id, first)),
  };
  return Object.entries(lines)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}
