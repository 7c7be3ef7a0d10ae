// Builds the contents of the package into `dist/`. It runs on Windows too.
// With --prepare it builds only when a package manager is installing Ordeal from a git URL.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import './check-node.cjs';
import { copyPrivatePackages } from './private-packages.js';

const root = fileURLToPath(new URL('..', import.meta.url));
const clusterProcess = join(root, 'dist/cluster-process.js');
const remove = (path) => rmSync(join(root, path), { recursive: true, force: true });
const run = (...words) => execFileSync(process.execPath, words, { cwd: root, stdio: 'inherit' });

if (!process.argv.includes('--prepare')) await build();
else if (!existsSync(clusterProcess)) await prepare();

async function prepare() {
  // `npx ordeal` in a checkout also prepares it, while other commands may be running from dist/.
  const isInCheckout = join(process.env.npm_config_local_prefix ?? '', '/') === root;
  if (process.env.npm_command === 'exec' && isInCheckout) return;
  // npm builds in a temporary clone that has the development dependencies, and packs the result.
  if (process.env.npm_package_resolved) return build();
  // Bun copies the whole repository into node_modules, without the development dependencies.
  const isBun = 'Bun' in globalThis || process.env.npm_config_user_agent?.startsWith('bun/');
  if (isBun && root.split(/[/\\]/).includes('node_modules')) buildInCopy();
}

/** Builds outside node_modules, where tsc can emit declarations, and leaves what a tarball has. */
function buildInCopy() {
  const bun = 'Bun' in globalThis ? process.execPath : process.env.npm_execpath;
  const copy = mkdtempSync(join(tmpdir(), 'ordeal-build-'));
  try {
    cpSync(root, copy, { recursive: true, filter: (path) => path !== join(root, 'node_modules') });
    execFileSync(bun, ['install', '--ignore-scripts'], { cwd: copy, stdio: 'inherit' });
    run(join(copy, 'bin/build-package.js'));
    cpSync(join(copy, 'dist'), join(root, 'dist'), { recursive: true });
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
  for (const path of ['test', 'tsconfig.json']) remove(path);
  for (const folder of ['src', 'scenarios'])
    for (const entry of readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
      if (entry.isFile() && !entry.name.endsWith('.md')) rmSync(join(entry.parentPath, entry.name));
}

async function build() {
  const require = createRequire(import.meta.url);
  remove('dist');
  buildSupervisors();
  const typescript = dirname(require.resolve('typescript/package.json'));
  // It only writes declarations: `npm run types` checks. Each thread would infer the same types again.
  run(join(typescript, 'bin/tsc'), '-p', 'tsconfig.build.json', '--noCheck', '--singleThreaded');
  await (await import('./bundle.js')).bundle(root);
  for (const folder of ['scenarios/corpus', 'scenarios/clients', 'scenarios/streams'])
    cpSync(join(root, folder), join(root, 'dist', folder), { recursive: true });
  const redisServer = 'src/dependencies/redis/server.mjs';
  cpSync(join(root, redisServer), join(root, 'dist', redisServer));
  copyPrivatePackages(root);
  run('dist/src/sweep/results/pages/build.js');
}

/** A package that lacks a program compiles it on first use. A release must have both. */
function buildSupervisors() {
  const isRelease = process.env.npm_command === 'publish' || process.env.ORDEAL_RELEASE === '1';
  for (const [arch, name, path, crossCompiler] of [
    ['x64', 'x86-64', 'dist/supervisor', 'x86_64-linux-gnu-gcc'],
    ['arm64', 'arm64', 'dist/supervisor-arm64', 'aarch64-linux-gnu-gcc'],
  ]) {
    const isOwn = process.platform === 'linux' && process.arch === arch;
    const CC = isOwn ? process.env.CC || 'cc' : crossCompiler;
    const options = { cwd: root, stdio: 'inherit', env: { ...process.env, CC } };
    const hasCompiler = spawnSync('sh', ['-c', '$CC --version'], { env: options.env }).status === 0;
    if (hasCompiler && spawnSync('sh', ['native/build.sh', path], options).status === 0) continue;
    const lack = `The package has no supervisor for ${name}: building one needs ${CC}, from GCC 14 or later.`;
    if (isRelease) throw new Error(`${lack} A release must have both programs.`);
    console.error(`${lack} It will be compiled on first use.`);
  }
}
