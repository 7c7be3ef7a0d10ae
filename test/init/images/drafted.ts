import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import { scenario } from '../../../src/index.ts';
import { initImages } from '../../../src/init/images/command.ts';
import type { InitFlags } from '../../../src/init/steps.ts';
import { mongodb } from '../../../src/mongodb.ts';
import { mysql } from '../../../src/mysql.ts';
import { postgres } from '../../../src/postgres.ts';
import { redis } from '../../../src/redis.ts';
import { schemaRegistry } from '../../../src/schema-registry.ts';
import type { Files } from '../fixture.ts';

export const kafka = { image: 'apache/kafka:4.0.0' };
export const app = { image: 'app' };

/** A new folder `shop` with these files. An object is written as JSON, which is also YAML. */
export function folderWith(files: Files): string {
  const above = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'ordeal-compose-')));
  onTestFinished(() => fs.rmSync(above, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    const path = join(above, 'shop', name);
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }
  return join(above, 'shop');
}

/** Runs `init --images`, and validates the scenario. `ports` are those of the images at hand. */
export async function draftIn(folder: string, flags: InitFlags = {}, ports = {}) {
  let output = '';
  const settings = { entrypoint: [], command: [], env: {}, healthCheck: [] };
  await initImages(
    folder,
    { images: true, scenarioOnly: true, ...flags },
    (text) => {
      output += text;
    },
    (image) =>
      ports[image] && { ...settings, user: '', workdir: '', stopSignal: '', ports: ports[image] },
  );
  const path = join(folder, 'scenarios', fs.readdirSync(join(folder, 'scenarios'))[0]);
  const text = fs.readFileSync(path, 'utf8');
  const body = text
    .replace(/^import .*/gm, '')
    .replace('export default', 'return')
    .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path)));
  const imported = { scenario, postgres, mysql, mongodb, redis, schemaRegistry, ...fs };
  const names = Object.keys(imported).filter((name) => text.includes(`${name} } from`));
  const loaded = new Function(...names, body)(...names.map((name) => imported[name]));
  return { ...loaded, text, output: output.replace(/\s+/g, ' '), folder };
}

export const draft = (services: object, files: Files = {}, flags: InitFlags = {}, ports = {}) =>
  draftIn(folderWith({ 'compose.yaml': { services }, ...files }), flags, ports);
