// Prints the configuration with which runc starts a container as `docker run` would.
// Usage, in the project: node runc-config.mjs VOLUMES [FLAG...] -- COMMAND...
// VOLUMES is an empty folder. A flag that is not known here is an error.
import { chmodSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const list = { type: 'string', multiple: true, default: [] };
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'security-opt': list,
    'cap-add': list,
    volume: { ...list, short: 'v' },
    user: { type: 'string', default: '0:0' },
  },
});
const [volumes, ...args] = positionals;
const security = Object.fromEntries(values['security-opt'].map((one) => one.split('=')));
// runc applies no AppArmor profile unless it is given one.
const { seccomp, systempaths, apparmor: _, ...unknown } = security;
if (Object.keys(unknown).length > 0) throw new Error(`unknown: ${Object.keys(unknown)}`);

/** Docker's own profile is ours without the rules that go beyond it. */
function profile() {
  const read = (path) => JSON.parse(readFileSync(path, 'utf8'));
  if (seccomp) return seccomp === 'unconfined' ? undefined : read(seccomp);
  const ours = read(new URL('../../templates/container/seccomp.json', import.meta.url));
  const denied = ({ names, args }) => ({ names, args, action: 'SCMP_ACT_ERRNO', errnoRet: 1 });
  const syscalls = ours.syscalls.flatMap((rule) =>
    rule.comment.startsWith('Beyond')
      ? denied({ ...rule, names: rule.names.filter((name) => name !== 'clone3') })
      : rule,
  );
  return { ...ours, syscalls };
}

const bind = (source, destination) => ({ source, destination, options: ['rbind', 'rprivate'] });
const special = (type, destination, options) => ({ type, source: type, destination, options });
const inert = ['nosuid', 'noexec', 'nodev'];

function volume(text) {
  if (text.includes(':')) return bind(...text.split(':'));
  const folder = mkdtempSync(join(volumes, 'volume-'));
  chmodSync(folder, 0o1777);
  return bind(folder, text);
}

function ofEtc([name, text]) {
  writeFileSync(join(volumes, name), text);
  return bind(join(volumes, name), `/etc/${name}`);
}

const [uid, gid] = values.user.split(':').map(Number);
const bounding = [
  ...'CHOWN DAC_OVERRIDE FSETID FOWNER MKNOD NET_RAW SETGID SETUID SETFCAP SETPCAP'.split(' '),
  ...['NET_BIND_SERVICE', 'SYS_CHROOT', 'KILL', 'AUDIT_WRITE', ...values['cap-add']],
].map((name) => `CAP_${name}`);
const held = uid === 0 ? bounding : [];
const inProc = (names) => names.split(' ').map((name) => `/proc/${name}`);
const hidden = {
  maskedPaths: [...inProc('acpi kcore keys timer_list scsi'), '/sys/firmware'],
  readonlyPaths: inProc('bus fs irq sys sysrq-trigger'),
};
const etc = { hosts: '127.0.0.1 localhost\n', hostname: 'container\n', 'resolv.conf': '' };

const config = {
  ociVersion: '1.0.2',
  root: { path: 'rootfs' },
  hostname: 'container',
  process: {
    args,
    cwd: '/app',
    user: { uid, gid },
    env: ['PATH=/usr/local/bin:/usr/sbin:/usr/bin', `HOME=${uid === 0 ? '/root' : '/'}`],
    capabilities: { bounding, effective: held, permitted: held },
  },
  mounts: [
    special('proc', '/proc', inert),
    special('tmpfs', '/dev', ['nosuid', 'mode=755', 'size=65536k']),
    special('devpts', '/dev/pts', ['nosuid', 'noexec', 'newinstance', 'ptmxmode=0666']),
    special('tmpfs', '/dev/shm', [...inert, 'mode=1777', 'size=65536k']),
    special('mqueue', '/dev/mqueue', inert),
    special('sysfs', '/sys', [...inert, 'ro']),
    special('cgroup', '/sys/fs/cgroup', [...inert, 'ro']),
    ...Object.entries(etc).map(ofEtc),
    ...values.volume.map(volume),
  ],
  linux: {
    namespaces: ['pid', 'network', 'ipc', 'uts', 'mount'].map((type) => ({ type })),
    seccomp: profile(),
    ...(systempaths !== 'unconfined' && hidden),
  },
};
console.log(JSON.stringify(config));
