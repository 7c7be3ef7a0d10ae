/** A user's project, with the package of a checkout installed and the quick start's files. */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { npm } from './checkout.ts';

/** `example`: the checkout whose templates are used, so that both sides run the same files. */
export function installProject(checkout: string, example: string, folder: string): void {
  mkdirSync(folder);
  npm(checkout, 'pack', '--pack-destination', folder);
  const [tarball] = readdirSync(folder);
  const { devDependencies } = JSON.parse(readFileSync(join(example, 'package.json'), 'utf8'));
  writeFileSync(join(folder, 'package.json'), '{}');
  npm(folder, 'install', `./${tarball}`, `kafkajs@${devDependencies.kafkajs}`);
  for (const name of ['scenarios', 'service'])
    cpSync(join(example, 'templates', name), join(folder, name), { recursive: true });
}
