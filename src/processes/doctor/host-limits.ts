/** What restricts namespaces and overlays on this host. */

import { existsSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { containerHost } from '../container/host.ts';
import { layerFolder, noOverlay } from '../layer-folder.ts';

export interface HostLimits {
  /** As in `linux x64`. */
  readonly platform: string;
  readonly kernel: string;
  /** Set in a container. One of an unknown engine counts as Docker's. */
  readonly engine: 'docker' | 'podman' | null;
  /** Whether `--in-container` has started the container, which then has the flags. */
  readonly isOwn: boolean;
  /** Whether that container's image is for another processor than the host's. */
  readonly isEmulated: boolean;
  /** Whether a seccomp filter or an AppArmor profile applies, or parts of /proc are hidden. */
  readonly isConfined: boolean;
  readonly holdsLayers: boolean;
  /** The value of a kernel setting, such as `user.max_user_namespaces`. Empty if there is none. */
  setting(name: string): string;
}

export function hostLimits(): HostLimits {
  const mounts = textOf('/proc/self/mounts');
  const hidesProc = /^\S+ \/proc\/(sys|kcore|keys|acpi|bus) /m.test(mounts);
  const isContainer = hidesProc || existsSync('/.dockerenv') || /^\S+ \/ overlay /m.test(mounts);
  const isPodman = existsSync('/run/.containerenv');
  return {
    platform: `${process.platform} ${process.arch}`,
    kernel: release(),
    engine: isPodman ? 'podman' : isContainer ? 'docker' : null,
    isOwn: containerHost !== undefined,
    isEmulated: containerHost !== undefined && containerHost.arch !== process.arch,
    isConfined:
      hidesProc ||
      /^Seccomp:\s*2/m.test(textOf('/proc/self/status')) ||
      textOf('/proc/self/attr/current').includes('(enforce)'),
    holdsLayers: layerFolder().flaw !== noOverlay,
    setting: (name) => textOf(`/proc/sys/${name.replaceAll('.', '/')}`).trim(),
  };
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
