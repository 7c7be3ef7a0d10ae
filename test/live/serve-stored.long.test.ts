/**
 * `serve` and `cluster()` on directories of other releases. For the fixtures see released-data.ts.
 */
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { localCluster } from '../../src/cli/serve/local-cluster.ts';
import { cluster } from '../../src/cluster.ts';
import { lockDirectory } from '../../src/real/lock.ts';
import { captured } from '../cli/captured.ts';
import { released, unpack } from './released-data.ts';

const fixture = released('2ca8315d', 'clean');
const stored = JSON.parse(fixture.files['cluster.json']!);
let data: string;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'ordeal-stored-'));
  unpack(fixture, data);
});
afterEach(() => rmSync(data, { recursive: true, force: true }));

const modified = (): [string, number][] =>
  readdirSync(data, { recursive: true, encoding: 'utf8' })
    .concat('.')
    .map((path) => [path, statSync(join(data, path)).mtimeMs]);

it.each([
  ['cluster.json', { ...stored, version: 3, regions: [] }, 'format version 3'],
  ['b3/format.json', { version: 5 }, 'format version 5'],
])('serve refuses a newer %s and starts no node', async (name, content, message) => {
  writeFileSync(join(data, name), JSON.stringify(content));
  const before = modified();
  const ended = await captured('serve', '--data', data, '--port', String(stored.port));
  expect(ended.code).toBe(64);
  expect(ended.stderr).toContain(`${join(data, name)} has ${message}`);
  expect(ended.stderr).toContain('Upgrade Ordeal');
  expect(modified()).toEqual(before);
});

it('serve does not upgrade a directory that an older release may be serving', async () => {
  const old = createServer().listen(0, '127.0.0.1');
  await once(old, 'listening');
  try {
    const { port } = old.address() as AddressInfo;
    writeFileSync(join(data, 'cluster.json'), JSON.stringify({ ...stored, port }));
    const before = modified();
    const ended = await captured('serve', '--data', data, '--port', String(port));
    expect(ended.stderr).toContain(`older release, and port ${port} of node 1 is in use`);
    expect(modified()).toEqual(before);
  } finally {
    old.close();
  }
});

it('cluster() upgrades real files, uses all log directories and locks the nodes', async () => {
  localCluster(data, 3, stored.port, 2);
  const kafka = await cluster({ data });
  try {
    const { partitions } = await kafka.state();
    const names = partitions.map(({ name }) => name).sort();
    expect(names).toEqual(['orders-0', 'orders-1', 'single-0', 'trimmed-0']);
    expect(() => lockDirectory(join(data, 'b1'))).toThrow('is in use');
  } finally {
    await kafka.close();
  }
  const text = (path: string): string => readFileSync(join(data, path), 'latin1');
  expect(JSON.parse(text('cluster.json'))).toEqual({ ...stored, version: 2, logDirectories: 2 });
  expect(JSON.parse(text('b1/format.json'))).toEqual({ version: 4 });
  expect(text('b1/disk2/meta.properties')).toContain('node.id=1');
  const segment = 'b1/orders-0/00000000000000000000.log';
  expect(text(segment)).toBe(fixture.files[segment]);
});
