/* Namespaces, mounts and capabilities. The simulation decides what is mounted. */
#include "supervisor.h"
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>

static void write_file(const char *path, const char *text) {
  SCOPED_FD fd = open(path, O_WRONLY);
  if (write(fd, text, strlen(text)) < 0) fail(path);
}

/* With emulated ids, the user is root inside, so that programs keep their capabilities. */
static void map_id(const char *path, unsigned id) {
  char line[64];
  snprintf(line, sizeof line, "%u %u 1", has_emulated_ids ? 0 : id, id);
  write_file(path, line);
}

/* Returns in process 1 of a new PID namespace. When that ends, the kernel kills all others. */
void enter_namespaces(void) {
  const int kinds = CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWUTS | CLONE_NEWIPC;
  uid_t user = geteuid();
  gid_t group = getegid();
  /* Root needs no user namespace, and would lose its other users in one. */
  if (unshare(kinds)) {
    if (unshare(kinds | CLONE_NEWUSER)) fail("unshare");
    write_file("/proc/self/setgroups", "deny");
    map_id("/proc/self/uid_map", user);
    map_id("/proc/self/gid_map", group);
  }
  if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL)) fail("make the mounts private");
  umask(022);
  pid_t child = fork();
  if (child < 0) fail("fork");
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (child == 0) return;
  close_link();
  waitpid(child, NULL, 0);
  _exit(0);
}

/* An error shows in the mount that follows. */
static void create_mount_point(const char *target, bool is_file) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s%s", target, is_file ? "" : "/");
  for (char *slash = path; (slash = strchr(slash + 1, '/')); *slash = '/') {
    *slash = 0;
    mkdir(path, 0755);
  }
  if (is_file) mknod(path, S_IFREG | 0644, 0);
}

void add_mount(const char *source, const char *target, const char *type, const char *options,
               MountFlags flags) {
  if (access(target, F_OK)) create_mount_point(target, flags & IS_FILE);
  char what[PATH_MAX];
  snprintf(what, sizeof what, "%s mount of %s", *type ? type : "bind", source);
  if (*type && mount(source, target, type, 0, options) == 0) return;
  if (*type && !(flags & MAY_BIND)) fail(what);
  if (mount(source, target, NULL, MS_BIND | MS_REC, NULL) && !(flags & MAY_BIND)) fail(what);
  const long read_only = MS_REMOUNT | MS_BIND | MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC;
  if (flags & IS_READ_ONLY && mount(NULL, target, NULL, read_only, NULL)) fail(what);
}

void enter_root(const char *root, const char *directory, const char *host_name) {
  if (chroot(root) || chdir(directory)) fail(directory);
  if (sethostname(host_name, strlen(host_name))) fail("sethostname");
}

/* Limits what the next execve grants. src/processes/capabilities.ts has the same list, and why. */
bool drop_capabilities(void) {
  const u64 kept = 1UL << CAP_CHOWN | 1UL << CAP_DAC_OVERRIDE | 1UL << CAP_FOWNER |
                   1UL << CAP_FSETID | 1UL << CAP_KILL | 1UL << CAP_SETGID | 1UL << CAP_SETUID |
                   1UL << CAP_SETPCAP | 1UL << CAP_NET_BIND_SERVICE | 1UL << CAP_NET_RAW |
                   1UL << CAP_SYS_CHROOT | 1UL << CAP_AUDIT_WRITE | 1UL << CAP_SETFCAP;
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[2];
  /* This fails without CAP_SETPCAP. The permitted set and NO_NEW_PRIVS then set the same limit. */
  for (int number = 0; number < 64; number++)
    if (!(kept >> number & 1)) prctl(PR_CAPBSET_DROP, number, 0, 0, 0);
  if (syscall(SYS_capget, &header, sets)) return false;
  for (int half = 0; half < 2; half++) {
    sets[half].effective = sets[half].permitted &= kept >> 32 * half;
    sets[half].inheritable = 0;
  }
  return syscall(SYS_capset, &header, sets) == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0;
}
