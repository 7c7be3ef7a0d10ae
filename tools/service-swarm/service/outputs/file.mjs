import { mkdir, open, rename, writeFile } from 'node:fs/promises';

export async function write(order) {
  const path = `/data/${order.id}`;
  await mkdir('/data', { recursive: true });
  await writeFile(`${path}.tmp`, JSON.stringify(order), { flush: true });
  await rename(`${path}.tmp`, `${path}.json`);
  const folder = await open('/data');
  await folder.sync().finally(() => folder.close());
}
