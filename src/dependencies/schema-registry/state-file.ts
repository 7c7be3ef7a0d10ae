/** The registry's file: a checksum line and the state as JSON. It is replaced atomically. */
import { crc32c } from '../../base/crc32c.ts';
import { type Disk, DiskError } from '../../host/disk.ts';

const path = 'schemas';

function withChecksum(json: string): string {
  const bytes = new TextEncoder().encode(json);
  return `${crc32c(bytes, 0, bytes.length)}\n${json}`;
}

/** Null on a new disk. Throws a DiskError if the file is corrupt. */
export function read(disk: Disk): string | null {
  if (!disk.exists(path)) return null;
  const file = disk.open(path);
  const bytes = file.read(0, file.size());
  file.close();
  const text = new TextDecoder().decode(bytes);
  const json = text.slice(text.indexOf('\n') + 1);
  if (text !== withChecksum(json)) throw new DiskError('EIO', path, 'verify the checksum of');
  return json;
}

export async function save(disk: Disk, json: string): Promise<void> {
  const temporary = `${path}.tmp`;
  disk.remove(temporary);
  const file = disk.open(temporary, true);
  file.write(0, new TextEncoder().encode(withChecksum(json)));
  await file.sync();
  file.close();
  disk.rename(temporary, path);
  await disk.syncDirectory('');
}
