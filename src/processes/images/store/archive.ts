/** Finds the image in an OCI archive, an OCI layout folder or a `docker save` archive. */

import { createHash } from 'node:crypto';
import * as z from 'zod';
import { ImageError } from '../image.ts';
import { type ArchiveFiles, filesOf } from './archive-files.ts';
import {
  checkPlatform,
  configSchema,
  type Description,
  digestSchema,
  hashOf,
  ownPlatform,
  parseJson,
  secondsOf,
  settingsOf,
} from './configuration.ts';

/** The names of an image's files in the archive. */
interface Parts {
  readonly config: string;
  readonly layers: readonly string[];
}

export interface ArchivedImage extends Description, Parts {
  readonly files: ArchiveFiles;
}

const descriptor = z.object({ digest: digestSchema });
const indexOrManifest = z.object({
  manifests: z.array(descriptor).nullish(),
  config: descriptor.extend({ mediaType: z.string().default('') }).optional(),
  layers: z.array(descriptor).nullish(),
});
const dockerManifest = z.array(
  z.object({ Config: z.string(), Layers: z.array(z.string()).nullish() }),
);
const configuration = z.object({
  os: z.string(),
  architecture: z.string(),
  created: z.string().nullish(),
  config: configSchema,
  rootfs: z.object({ diff_ids: z.array(digestSchema).nullish() }),
});

export function digestOf(pieces: Iterable<Uint8Array>): string {
  const hash = createHash('sha256');
  for (const piece of pieces) hash.update(piece);
  return `sha256:${hash.digest('hex')}`;
}

export const blobOf = ({ digest }: { digest: string }): string => `blobs/sha256/${hashOf(digest)}`;

export function readArchive(path: string): ArchivedImage {
  const files = filesOf(path);
  if (!files.has('index.json') && !files.has('manifest.json'))
    throw new ImageError(
      `${path} has neither index.json nor manifest.json, so it is no image: ` +
        'write it with `docker save` or `podman save`, not with `export`',
    );
  const parts = [...partsInIndex(files, 'index.json', new Set()), ...partsOfDocker(files)];
  const images = [...new Map(parts.map((one) => [one.config, one])).values()]
    .map((one) => describe(files, one))
    // BuildKit stores attestations as images of this platform.
    .filter(({ platform }) => platform !== 'unknown/unknown');
  if (images.length === 0) throw new Error('it holds no complete image');
  checkPlatform(
    path,
    images.map(({ platform }) => platform),
  );
  const fitting = images.filter(({ platform }) => platform === ownPlatform);
  const count = new Set(fitting.map(({ id }) => id)).size;
  if (count > 1)
    throw new ImageError(`${path} holds ${count} images for ${ownPlatform}: save only one in it`);
  const missing = fitting[0]!.layers.find((name) => !files.has(name));
  if (missing !== undefined) throw new Error(`the layer ${missing} is missing`);
  return fitting[0]!;
}

/** An index may list platforms whose files were not saved. */
function* partsInIndex(files: ArchiveFiles, name: string, seen: Set<string>): Iterable<Parts> {
  if (seen.has(name) || !files.has(name)) return;
  seen.add(name);
  const { manifests, config, layers } = readJson(files, name, indexOrManifest);
  for (const one of manifests ?? []) yield* partsInIndex(files, blobOf(one), seen);
  if (config && /^$|\.image\./.test(config.mediaType))
    yield { config: blobOf(config), layers: (layers ?? []).map(blobOf) };
}

function partsOfDocker(files: ArchiveFiles): Parts[] {
  const images = files.has('manifest.json') ? readJson(files, 'manifest.json', dockerManifest) : [];
  return images.map(({ Config, Layers }) => ({ config: Config, layers: Layers ?? [] }));
}

function describe(files: ArchiveFiles, parts: Parts): ArchivedImage {
  const { os, architecture, created, config, rootfs } = readJson(
    files,
    parts.config,
    configuration,
  );
  const platform = `${os}/${architecture}`;
  if (platform === ownPlatform && (rootfs.diff_ids ?? []).length !== parts.layers.length)
    throw new Error('its manifest and its configuration list different layers');
  const id = digestOf([files.read(parts.config)]);
  return {
    ...parts,
    files,
    id,
    platform,
    created: secondsOf(created),
    settings: settingsOf(config),
  };
}

function readJson<T>(files: ArchiveFiles, name: string, schema: z.ZodType<T>): T {
  const bytes = files.read(name);
  const named = /([0-9a-f]{64})(\.json)?$/.exec(name)?.[1];
  if (named !== undefined && named !== hashOf(digestOf([bytes])))
    throw new Error(`${name} does not match its checksum`);
  return parseJson(schema, new TextDecoder().decode(bytes), name);
}
