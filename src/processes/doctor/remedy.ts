/** The remedy for a failed probe. `ordeal doctor` and the messages of runs all take it from here. */

import { relative } from 'node:path';
import { quote } from 'shlex';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { useContainer } from '../container/host.ts';
import { layerFolder, untried } from '../layer-folder.ts';
import { packageFile } from '../package-paths.ts';
import { isRoot } from '../user.ts';
import { lacking } from '../user-namespace.ts';
import { type HostLimits, hostLimits } from './host-limits.ts';

export const seccompProfile = (): string => packageFile('templates/container/seccomp.json');

/** docs/guides/containers.md has the same flags, and test/runtimes/container.sh applies them. */
export function containerWords(engine: 'docker' | 'podman', profile: string): string[] {
  const own = engine === 'docker' ? ['systempaths=unconfined'] : ['unmask=ALL', 'label=disable'];
  const options = [`seccomp=${profile}`, 'apparmor=unconfined', ...own];
  return [...options.flatMap((option) => ['--security-opt', option]), '-v', '/tmp'];
}

/** The same for a shell. */
export function containerFlags(engine: 'docker' | 'podman'): string {
  // The engine reads the profile outside the container, where only a relative path is the same.
  const near = relative('.', seccompProfile());
  const path = near.startsWith('..') ? seccompProfile() : near;
  return containerWords(engine, quote(path)).join(' ');
}

/** Each setting with the values that forbid user namespaces, and a value that allows them. */
const namespaceSettings = [
  ['kernel.apparmor_restrict_unprivileged_userns', /^1$/, 0],
  ['kernel.unprivileged_userns_clone', /^0$/, 1],
  ['user.max_user_namespaces', /^0$/, 15_000],
] as const;
const ptraceSetting = ['kernel.yama.ptrace_scope', /^[23]$/, 1] as const;
const compiler = 'GCC 14 or later (as `cc`, or named by CC)';
const packages: Readonly<Record<string, string>> = { ip: 'iproute2', mkdir: 'coreutils' };

/** Only with CAP_SETFCAP may root be root in a new user namespace. The kernel's error omits that. */
export const withCause = (failure: string): string =>
  failure.includes('uid_map') && isRoot() && lacking('SETFCAP').length > 0
    ? `${failure}, because root lacks SETFCAP`
    : failure;

/** `failure` is the error of the probe. The result is a clause that begins with a verb. */
export function remedyFor(failure: string, host: HostLimits = hostLimits()): string {
  if (host.platform.startsWith('win32')) return `${useContainer}, or run Ordeal in WSL`;
  if (!host.platform.startsWith('linux')) return useContainer;
  if (host.isEmulated)
    return "use an image for the host's processor, because an emulated container has no ptrace";
  if (failure.includes('needs Linux on')) return 'use a host with an x86-64 or arm64 processor';
  if (failure.includes('needs Linux 5.13')) return 'use Linux 5.13 or later';
  const missing = /\b(\w+) is missing/.exec(failure)?.[1];
  if (missing || failure.includes('util-linux')) {
    const install = installing(packages[missing ?? ''] ?? 'util-linux 2.35 or later', host);
    // Without `unshare`, no probe has shown that the container allows namespaces.
    return missing === 'unshare' && host.engine && host.isConfined && !host.isOwn
      ? `${install}, and ${withFlags(host.engine)}`
      : install;
  }
  if (/does not compile.*(Permission denied|Read-only)/s.test(failure))
    return 'make node_modules/.cache writable';
  if (failure.includes('too old for C23')) return installing(compiler, host);
  if (/C compiler|does not compile/.test(failure))
    return installing(`libc6-dev and ${compiler}`, host);
  if (failure.includes('mkfifo')) return installing('coreutils', host);
  if (failure.includes('cannot be executed'))
    return 'unset ORDEAL_SUPERVISOR, or install Ordeal on a disk that can run programs';
  const [major = 0, minor = 0] = host.kernel.split('.').map((part) => Number.parseInt(part, 10));
  if (major * 1000 + minor < 5011) return 'use Linux 5.11 or later';
  if (/\boverlay\b|^\/\S* (cannot|has no) /.test(failure)) return remedyForFiles(failure, host);
  return remedyForDenial(failure, host);
}

/** The default image of `--in-container` has every program that Ordeal uses. */
function installing(programs: string, { engine, isOwn }: HostLimits): string {
  if (isOwn) return `install ${programs} in the image that ORDEAL_CONTAINER_IMAGE names`;
  return engine ? `install ${programs}` : `install ${programs}, or ${useContainer}`;
}

function remedyForFiles(failure: string, { engine, isOwn, holdsLayers }: HostLimits): string {
  if (holdsLayers && failure.includes('mount'))
    return 'keep the project and HOME on a local disk, such as one with ext4 or XFS';
  if (isOwn) return "keep the engine's volumes on a local disk, such as one with ext4 or XFS";
  return engine
    ? 'start the container with `-v /tmp`, and leave TMPDIR unset'
    : 'set TMPDIR to a folder on a local disk, such as one with ext4 or XFS';
}

function remedyForDenial(failure: string, host: HostLimits): string {
  const { engine, isOwn, isConfined, setting } = host;
  const settings = (failure.includes('ptrace') ? [ptraceSetting] : namespaceSettings)
    .filter(([name, forbids]) => forbids.test(setting(name)))
    .map(([name, , allows]) => `${name}=${allows}`);
  const steps = [
    engine && failure.includes('lacks SETFCAP')
      ? 'start the container with `--user 1000` or `--cap-add SETFCAP`'
      : engine && isConfined && !isOwn && withFlags(engine),
    settings.length > 0 &&
      `run \`sudo sysctl -w ${settings.join(' ')}\`${engine ? " on the container's host" : ''}`,
  ];
  return (
    steps.filter(Boolean).join(', and ') ||
    'allow user namespaces, mounts and ptrace (ordeal docs containers)'
  );
}

const withFlags = (engine: 'docker' | 'podman'): string =>
  `start the container with \`${containerFlags(engine)}\` (ordeal docs containers)`;

/** Throws InvalidInputError if processes would meet other files than on a disk of their own. */
export function requireLayerFolder(): void {
  const { path, flaw } = layerFolder();
  if (flaw !== null && flaw !== untried)
    throw new InvalidInputError(
      `no real process was started, because ${path} ${flaw}: ${remedyFor(`${path} ${flaw}`)}`,
    );
}
