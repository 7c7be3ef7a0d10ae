/** The data directories that `write-released-data.ts` stored, on real and simulated disks. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import type { NodeId } from '../../src/base/ids.ts';
import type { Disk } from '../../src/host/disk.ts';
import { kafkaNode } from '../../src/kafka/broker/node.ts';
import type { NodeConfig } from '../../src/kafka/config.ts';
import { wallEpochMs } from '../../src/sim/clock.ts';
import { afterUpgrade } from '../../src/stored/data-directory/upgrade.ts';
import { TestCluster } from '../kafka/broker/cluster.ts';

export interface Released {
  readonly writtenAtMs: number;
  /** Bytes as Latin-1 text, by path. */
  readonly files: Readonly<Record<string, string>>;
}

export function released(commit: string, ending: string): Released {
  const path = join(import.meta.dirname, `../fixtures/released/${commit}/data/${ending}.json.br`);
  return JSON.parse(brotliDecompressSync(readFileSync(path)).toString());
}

export function unpack({ files }: Released, directory: string): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, 'latin1');
  }
}

/** Writes one node's files durably to `data/`. */
export async function install({ files }: Released, node: NodeId, disk: Disk): Promise<void> {
  const directories = new Set(['', 'data']);
  const syncs: Promise<void>[] = [];
  for (const [name, text] of Object.entries(files)) {
    if (!name.startsWith(`b${node}/`)) continue;
    const path = `data/${name.slice(3)}`;
    directories.add(dirname(path));
    disk.makeDirectory(dirname(path));
    const file = disk.open(path, true);
    file.write(0, Buffer.from(text, 'latin1'));
    syncs.push(file.sync());
  }
  await Promise.all([...syncs, ...[...directories].map((path) => disk.syncDirectory(path))]);
}

/** Three simulated nodes that start on the stored files, `afterMs` after these were written. */
export function clusterOn(data: Released, afterMs = 1_000): TestCluster {
  const { clusterId } = JSON.parse(data.files['cluster.json']!);
  class OnReleasedData extends TestCluster {
    override config(id: NodeId): NodeConfig {
      return { ...super.config(id), clusterId };
    }

    override start(id: NodeId): void {
      const config = this.config(id);
      const node = kafkaNode(config, (observation) => this.observations.push(observation));
      this.machine(id).start((host) => {
        const log: typeof host.log = (level, message) => {
          if (level === 'warn' || level === 'error') this.warnings.push(message);
        };
        const exit: typeof host.exit = (code, reason) => host.exit(code, reason);
        const logging = Object.create(host, { log: { value: log }, exit: { value: exit } });
        install(data, id, host.disk).then(() => afterUpgrade(config, node)(logging));
        return { stop() {} };
      });
    }
  }
  const cluster = new OnReleasedData();
  for (const { clock } of cluster.world.machines) {
    clock.jump(data.writtenAtMs + afterMs - wallEpochMs);
  }
  return cluster;
}
