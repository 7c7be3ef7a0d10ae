// Copies packages that Ordeal itself runs into `dist/node_modules`, where only Ordeal finds them.
// As dependencies, their peers and install scripts would constrain the user's project.
import { cpSync, existsSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

const names = ['avsc', 'brotli-wasm', 'bullmq', 'ioredis', 'js-redis-server', 'pg', 'protobufjs'];
const unused = /(\.map|\.d\.[cm]?ts|\.tsbuildinfo|[/\\](node_modules|pkg\.(web|bundler)))$/;

export function copyPrivatePackages(root) {
  for (const name of names) copyPackage(name, root, join(root, 'dist'));
  // Of this large package, Ordeal only reads the files of google/type.
  const protos = dirname(
    createRequire(join(root, 'package.json')).resolve('google-proto-files/package.json'),
  );
  for (const part of ['package.json', 'LICENSE', 'google/type'])
    cpSync(join(protos, part), join(root, 'dist/node_modules/google-proto-files', part), {
      recursive: true,
    });
}

/** Each package gets its dependencies in its own node_modules. Licenses are copied too. */
function copyPackage(name, importer, parent) {
  const folders = createRequire(join(importer, 'package.json')).resolve.paths(name);
  const from = realpathSync(folders.map((folder) => join(folder, name)).find(existsSync));
  const to = join(parent, 'node_modules', name);
  cpSync(from, to, { recursive: true, filter: (path) => !unused.test(path) });
  const { dependencies = {} } = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8'));
  for (const one of Object.keys(dependencies))
    if (!one.startsWith('@types/')) copyPackage(one, from, to);
}
