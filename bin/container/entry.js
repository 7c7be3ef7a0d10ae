// The first program in the container of `--in-container`. It starts as root, prepares the volumes,
// becomes the user, installs Linux's packages if need be, and runs the command.
// src/cli/container/exchange.ts writes its job. It imports nothing of Ordeal, which may be missing.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { isatty } from 'node:tty';

const exchange = '/run/ordeal';
const job = JSON.parse(fs.readFileSync(`${exchange}/job.json`, 'utf8'));
fs.rmSync(`${exchange}/job.json`);
const env = { ...process.env, ...job.env };
if (Number.parseInt(process.versions.node, 10) < 26)
  reject(`the image has Node ${process.versions.node}: use one with Node 26 or later`);

// The user has created that folder, so this is the user's id under any engine: 0 if it is rootless.
const { uid, gid } = fs.statSync(exchange);
for (const folder of job.volumes) fs.chownSync(folder, uid, gid);
// Ordeal can replace only an existing file for a trial, and a missing one would change the digest.
fs.appendFileSync('/etc/nsswitch.conf', '');
fs.mkdirSync('/usr/local/bin', { recursive: true });
for (const name of job.engines) {
  const script = `#!/bin/sh\nexec '${process.execPath}' ${exchange}/engine.mjs ${name} "$@"\n`;
  fs.writeFileSync(`/usr/local/bin/${name}`, script, { mode: 0o755 });
}
if (uid !== 0) {
  process.setgroups([]);
  process.setgid(gid);
  process.setuid(uid);
}

for (const installation of job.installations) install(installation);
fs.rmSync(`${exchange}/npmrc`, { force: true });
if (!fs.existsSync(job.words[0]))
  reject(`the container lacks ${job.words[0]}: install the packages that the lock file lists`);

const command = spawn(process.execPath, job.words, { env, stdio: 'inherit' });
process.on('SIGTERM', () => command.kill('SIGTERM'));
// A terminal sends Ctrl-C to the command too.
process.on('SIGINT', () => isatty(0) || command.kill('SIGINT'));
command.on('exit', (code, signal) => {
  if (code !== null || signal === 'SIGINT' || signal === 'SIGTERM') end(code ?? 130);
  console.error(`ordeal: the command ended with ${signal}: the container may lack memory`);
  end(70);
});

function install({ folder, lockFile, command }) {
  const { arch, versions, report } = process;
  const system = [arch, versions.modules, report.getReport().header.glibcVersionRuntime].join();
  const hash = createHash('sha256')
    .update(system)
    .update(fs.readFileSync(`${folder}/${lockFile}`));
  const script = `stamp=$1 notice=$2 file=node_modules/.ordeal-installed; shift 2
    [ "$(cat $file 2>/dev/null)" != "$stamp" ] || exit 0
    printf '%s\\n' "$notice"; rm -f $file; "$@" && echo "$stamp" >$file`;
  const notice = `Installing the packages of ${lockFile} for Linux, in a volume`;
  const certificates = `${exchange}/certificates`;
  const settings = {
    CI: 'true',
    npm_config_userconfig: `${exchange}/npmrc`,
    npm_config_cache: `${env.HOME}/.npm`,
    NODE_ENV: 'development',
    ...(fs.existsSync(certificates) && { NODE_EXTRA_CA_CERTS: certificates }),
  };
  // Another command may be installing into the same volume.
  const words = ['node_modules', 'sh', '-c', script, 'sh', hash.digest('hex'), notice, ...command];
  const options = { cwd: folder, env: { ...env, ...settings }, stdio: ['ignore', 2, 2] };
  const { status, error } = spawnSync('flock', words, options);
  if (error) reject(`${error.message}: add util-linux to the image`);
  if (status !== 0) reject(`\`${command.join(' ')}\` failed: correct what it reports above`);
}

function reject(problem) {
  console.error(`ordeal: --in-container: ${problem}`);
  end(64);
}

function end(code) {
  fs.writeFileSync(`${exchange}/exit-code`, String(code));
  process.exit(code);
}
