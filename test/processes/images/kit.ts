/** Writes image archives from lists of entries. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Header, Pax } from 'tar';
import { ownPlatform } from '../../../src/processes/images/store/configuration.ts';
import { findProgram } from '../../../src/processes/launch.ts';

/** A path that ends in `/` is a folder. An entry is written as it is, however wrong. */
export interface Entry {
  path: string;
  content?: string | Uint8Array;
  /** A file of the host, which gives the content and the default mode. */
  source?: string;
  /** The target of a symbolic link. */
  link?: string;
  hardLink?: string;
  type?: 'FIFO' | 'CharacterDevice';
  mode?: number;
  uid?: number;
  gid?: number;
  /** In seconds. */
  mtime?: number;
}

export interface ImageDraft {
  layers: Entry[][];
  /** In Docker's terms: `Entrypoint`, `Cmd`, `Env`, `User`, `Healthcheck` and so on. */
  config?: Record<string, unknown>;
  /** By default the host's. */
  platform?: string;
  /** With its tag. */
  name?: string;
}

/** `docker` is the layout of Docker 25 and later. */
export type Format = 'oci' | 'oci-folder' | 'docker' | 'old-docker';

export const [fileTime, createdTime] = [1_600_000_000, 1_700_000_000];
const hashOf = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex');
const json = (value: unknown) => Buffer.from(JSON.stringify(value));

export function tarOf(entries: Entry[]): Buffer {
  const blocks = entries.flatMap(({ path, source, link, hardLink, uid = 0, gid = 0, ...entry }) => {
    const content = source ? fs.readFileSync(source) : Buffer.from(entry.content ?? '');
    const plain = path.endsWith('/') ? 'Directory' : 'File';
    const type = entry.type ?? (link ? 'SymbolicLink' : hardLink ? 'Link' : plain);
    const usual = link ? 0o777 : type === 'Directory' ? 0o755 : 0o644;
    const mode = entry.mode ?? (source ? fs.statSync(source).mode & 0o7777 : usual);
    const mtime = new Date((entry.mtime ?? fileTime) * 1000);
    const fields = { path, linkpath: link ?? hardLink, uid, gid, mtime, size: content.length };
    const header = new Header({ ...fields, type, mode });
    const extension = header.encode() ? [new Pax(fields).encode()] : [];
    return [...extension, header.block!, content, Buffer.alloc(-content.length & 511)];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1024)]);
}

/** The files of an archive, and the ids of its images. */
export function entriesOf(images: ImageDraft[], format: Format) {
  const entries = new Map<string, Entry>();
  const add = (path: string, content: Uint8Array) => entries.set(path, { path, content }) && path;
  const blob = (type: string, content: Uint8Array) => {
    add(`blobs/sha256/${hashOf(content)}`, content);
    const digest = `sha256:${hashOf(content)}`;
    return { mediaType: `application/vnd.oci.image.${type}`, digest, size: content.length };
  };
  const [ids, manifests, saved]: [string[], unknown[], unknown[]] = [[], [], []];
  for (const { layers, config = {}, platform = ownPlatform, name } of images) {
    const [tars, [os, architecture]] = [layers.map(tarOf), platform.split('/')];
    const rootfs = { type: 'layers', diff_ids: tars.map((one) => `sha256:${hashOf(one)}`) };
    const created = new Date(createdTime * 1000);
    const history = tars.map(() => ({ created }));
    const settings = json({ created, architecture, os, config, rootfs, history });
    const [id, RepoTags] = [hashOf(settings), name ? [name] : null];
    ids.push(`sha256:${id}`);
    if (format === 'old-docker') {
      const Layers = tars.map((content, at) => {
        const [path, first] = [`${id}-${at}/layer.tar`, tars.findIndex((t) => t.equals(content))];
        const link = `../${id}-${first}/layer.tar`;
        return entries.set(path, first < at ? { path, link } : { path, content }) && path;
      });
      saved.push({ Config: add(`${id}.json`, settings), RepoTags, Layers });
      continue;
    }
    const stored = tars.map((one) =>
      format === 'docker'
        ? blob('layer.v1.tar', one)
        : blob('layer.v1.tar+gzip', gzipSync(one, { level: 1 })),
    );
    const manifest = { schemaVersion: 2, config: blob('config.v1+json', settings), layers: stored };
    const annotations = name && { 'org.opencontainers.image.ref.name': name };
    manifests.push({ ...blob('manifest.v1+json', json(manifest)), annotations });
    const Layers = stored.map(({ digest }) => `blobs/${digest.replace(':', '/')}`);
    saved.push({ Config: `blobs/sha256/${id}`, RepoTags, Layers });
  }
  if (format.endsWith('docker')) add('manifest.json', json(saved));
  if (format !== 'old-docker') {
    add('index.json', json({ schemaVersion: 2, manifests }));
    add('oci-layout', json({ imageLayoutVersion: '1.0.0' }));
  }
  return { entries: [...entries.values()], ids };
}

/** Returns the id of the first image. A path that ends in `gz` is gzipped. */
export function writeImage(
  path: string,
  images: ImageDraft | ImageDraft[],
  format: Format = 'oci',
) {
  const { entries, ids } = entriesOf([images].flat(), format);
  const files = format === 'oci-folder' ? entries : [{ path: '', content: tarOf(entries) }];
  for (const { path: name, content } of files) {
    fs.mkdirSync(dirname(join(path, name)), { recursive: true });
    fs.writeFileSync(join(path, name), path.endsWith('gz') ? gzipSync(content!) : content!);
  }
  return ids[0]!;
}

/** A program of the host and its shared libraries, at their paths. */
export function programEntries(program: string): Entry[] {
  const isStatic = !fs.readFileSync(program).subarray(0, 4096).includes('/ld-');
  const libraries = isStatic ? '' : execFileSync('ldd', [program], { encoding: 'utf8' });
  return [program, ...(libraries.match(/\/\S+/g) ?? [])].map((source) => ({
    path: source.slice(1),
    source,
  }));
}

/** The host's JVM in /opt/java, with its libraries, a shell and /tmp. */
export function jdkEntries(): Entry[] {
  const home = join(fs.realpathSync(findProgram('java', '/')), '../..');
  const jdk = ['release', 'bin/java']
    .concat(
      ...['conf', 'lib'].map((top) =>
        fs.readdirSync(join(home, top), { recursive: true }).map((name) => join(top, name)),
      ),
    )
    .map((name) => ({ path: join('opt/java', name), source: join(home, name) }))
    .filter(({ source }) => fs.existsSync(source) && fs.statSync(source).isFile());
  const needed = execFileSync('ldd', [`${home}/bin/java`, `${home}/lib/server/libjvm.so`]);
  const system = [...new Set(['/bin/sh', ...String(needed).match(/\/\S+(?= \()/g)])]
    .filter((source) => !source.startsWith(home))
    .map((source) => ({ path: source.slice(1), source }));
  return [...jdk, ...system, { path: 'tmp/', mode: 0o1777 }];
}
