/**
 * Writes one image of an archive as a folder that is both an OCI layout and an unpacked `docker
 * save` archive. So umoci and the engines get one format, one image, and no tag of the user's.
 */

import * as fs from 'node:fs';
import { join } from 'node:path';
import { type ArchivedImage, blobOf, digestOf } from './archive.ts';
import { piecesOf } from './tar-file.ts';

export const layoutTag = 'image';
const typePrefix = 'application/vnd.oci.image';
const compressions: Record<string, string> = { '1f8b': '+gzip', '28b5': '+zstd' };

/** Returns the path of the layout, which links to the layers. */
export function writeLayout({ files, config, layers }: ArchivedImage, draft: string): string {
  const folder = join(draft, 'layout');
  fs.mkdirSync(join(folder, 'blobs/sha256'), { recursive: true });
  const write = (name: string, value: unknown): void =>
    fs.writeFileSync(join(folder, name), JSON.stringify(value));
  const addJson = (type: string, bytes: Uint8Array): Descriptor => {
    const digest = digestOf([bytes]);
    fs.writeFileSync(join(folder, blobOf({ digest })), bytes);
    return { mediaType: `${typePrefix}.${type}.v1+json`, digest, size: bytes.length };
  };
  const manifest = {
    schemaVersion: 2,
    config: addJson('config', files.read(config)),
    layers: files.extract(layers, draft).map((path, at) => addLayer(folder, path, layers[at]!)),
  };
  const annotations = { 'org.opencontainers.image.ref.name': layoutTag };
  const stored = addJson('manifest', Buffer.from(JSON.stringify(manifest)));
  write('oci-layout', { imageLayoutVersion: '1.0.0' });
  write('index.json', { schemaVersion: 2, manifests: [{ ...stored, annotations }] });
  write('manifest.json', [
    { Config: blobOf(manifest.config), Layers: manifest.layers.map(blobOf) },
  ]);
  return folder;
}

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

function addLayer(folder: string, path: string, name: string): Descriptor {
  // The program that unpacks a layer verifies its checksum.
  const named = /^blobs\/sha256\/([0-9a-f]{64})$/.exec(name)?.[1];
  const digest = named ? `sha256:${named}` : digestOf(piecesOf(path));
  const blob = join(folder, blobOf({ digest }));
  if (!fs.existsSync(blob)) fs.symlinkSync(path, blob);
  const [start = []] = piecesOf(path);
  const compression = compressions[Buffer.from(start.slice(0, 2)).toString('hex')] ?? '';
  const mediaType = `${typePrefix}.layer.v1.tar${compression}`;
  return { mediaType, digest, size: fs.statSync(path).size };
}
