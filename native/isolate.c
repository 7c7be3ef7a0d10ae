/* Namespaces, mounts and capabilities. The simulation decides what is mounted. */
#include "supervisor.h"
#include <linux/capability.h>
#include <mntent.h>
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

static bool has_capability(int number) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[2];
  return syscall(SYS_capget, &header, sets) == 0 && sets[0].effective >> number & 1;
}

/* Gives the process of this folder of /proc each id of the caller's namespace. */
static bool map_all_ids(int process, const char *own_map, const char *name) {
  char text[4096];
  size_t length = 0;
  FILE *own = fopen(own_map, "re");
  for (unsigned long first, outside, count; own && length < sizeof text - 64;) {
    /* NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the kernel writes them. */
    if (fscanf(own, "%lu %lu %lu", &first, &outside, &count) != 3) break;
    length += snprintf(text + length, sizeof text - length, "%lu %lu %lu\n", first, first, count);
  }
  if (own) fclose(own);
  SCOPED_FD fd = openat(process, name, O_WRONLY);
  return write(fd, text, length) > 0;
}

/* Only a process outside the new namespace may map several ids. It waits until `gate` closes. */
static pid_t start_mapper(const int gate[2]) {
  SCOPED_FD process = open("/proc/self", O_PATH);
  pid_t mapper = fork();
  if (mapper != 0) return mapper;
  close(gate[1]);
  _exit(!(read(gate[0], &(char){0}, 1) == 0 &&
          map_all_ids(process, "/proc/self/uid_map", "uid_map") &&
          map_all_ids(process, "/proc/self/gid_map", "gid_map")));
}

/* Root keeps its other users, if it may become them. Returns false if the kernel refuses. */
static bool enter_user_namespace(int kinds) {
  uid_t user = geteuid();
  gid_t group = getegid();
  bool keeps_ids = user == 0 && !(has_emulated_ids && group) && has_capability(CAP_SETUID) &&
                   has_capability(CAP_SETGID);
  int gate[2], status = 1;
  if (pipe(gate)) fail("pipe");
  pid_t mapper = keeps_ids ? start_mapper(gate) : -1;
  int error = unshare(kinds | CLONE_NEWUSER) ? errno : 0;
  close(gate[0]);
  close(gate[1]);
  if (mapper > 0) waitpid(mapper, &status, 0);
  errno = error;
  if (error || status == 0) return !error;
  write_file("/proc/self/setgroups", "deny");
  map_id("/proc/self/uid_map", user);
  map_id("/proc/self/gid_map", group);
  return true;
}

static bool make_mounts_private() {
  return !mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr);
}

/* src/processes/user-namespace.ts has the same three capabilities. */
void unshare_with_power(int kinds) {
  bool needs_map = has_emulated_ids && (geteuid() || getegid());
  bool has_power = has_capability(CAP_SYS_ADMIN) && has_capability(CAP_NET_ADMIN) &&
                   has_capability(CAP_SYS_PTRACE);
  if (needs_map || !has_power || unshare(kinds)) {
    /* A user namespace gets a /proc only if it sees a whole one, which a container may hide. */
    if (has_capability(CAP_SYS_ADMIN) && !unshare(CLONE_NEWNS) && make_mounts_private())
      mount("proc", "/proc", "proc", 0, nullptr);
    /* Where user namespaces are turned off, root's own capabilities may suffice. */
    bool may_stay = !needs_map && has_capability(CAP_SYS_ADMIN);
    if (!enter_user_namespace(kinds) && (!may_stay || unshare(kinds))) fail("unshare");
  }
  if (!make_mounts_private()) fail("make the mounts private");
}

/* Returns in process 1 of a new PID namespace. When that ends, the kernel kills all others. */
void enter_namespaces() {
  unshare_with_power(CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWUTS | CLONE_NEWIPC);
  umask(022);
  pid_t child = fork();
  if (child < 0) fail("fork");
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (child == 0) return;
  close_link();
  waitpid(child, nullptr, 0);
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

/* Covers the mounts inside `target` too. A user namespace must keep their other flags. */
static void make_read_only(const char *target, const char *what) {
  char top[PATH_MAX];
  FILE *all = setmntent("/proc/self/mounts", "re");
  if (!all || !realpath(target, top)) fail(what);
  size_t length = strlen(top);
  for (const struct mntent *one; (one = getmntent(all));) {
    const char *path = one->mnt_dir;
    if (!starts_with(path, top) || (path[length] && path[length] != '/')) continue;
    u64 flags = MS_REMOUNT | MS_BIND | MS_RDONLY | (hasmntopt(one, "nosuid") ? MS_NOSUID : 0) |
                (hasmntopt(one, "nodev") ? MS_NODEV : 0) |
                (hasmntopt(one, "noexec") ? MS_NOEXEC : 0);
    /* A mount that is hidden, or that the user may not reach, cannot be written either. */
    if (mount(nullptr, path, nullptr, flags, nullptr) && !access(path, W_OK)) fail(what);
  }
  endmntent(all);
}

void add_mount(const char *source, const char *target, const char *type, const char *options,
               MountFlags flags) {
  if (access(target, F_OK)) create_mount_point(target, flags & IS_FILE);
  char what[PATH_MAX];
  snprintf(what, sizeof what, "%s mount of %s", *type ? type : "bind", source);
  if (*type && mount(source, target, type, 0, options) == 0) return;
  if (*type && !(flags & MAY_BIND)) fail(what);
  if (mount(source, target, nullptr, MS_BIND | MS_REC, nullptr)) {
    if (*type || !(flags & MAY_BIND)) fail(what);
  } else if (*type || flags & IS_READ_ONLY) make_read_only(target, what);
}

void enter_root(const char *root, const char *directory, const char *host_name) {
  if (chroot(root) || chdir("/") || chdir(directory)) fail(directory);
  if (sethostname(host_name, strlen(host_name))) fail("sethostname");
}

/* Limits what the next execve grants. src/processes/capabilities.ts has the same list, and why. */
bool drop_capabilities() {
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
