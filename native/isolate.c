/* Namespaces and mounts. The simulation decides what is mounted. */
#include "supervisor.h"
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>

static void write_file(const char *path, const char *text) {
  SCOPED_FD fd = open(path, O_WRONLY);
  if (write(fd, text, strlen(text)) < 0) fail(path);
}

static void map_id(const char *path, unsigned id) {
  char line[64];
  snprintf(line, sizeof line, "%u %u 1", id, id);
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
               bool is_file) {
  if (access(target, F_OK)) create_mount_point(target, is_file);
  char what[PATH_MAX];
  snprintf(what, sizeof what, "%s mount of %s", *type ? type : "bind", source);
  if (mount(source, target, type, *type ? 0 : MS_BIND | MS_REC, options)) fail(what);
}

void enter_root(const char *root, const char *directory, const char *host_name) {
  if (chroot(root) || chdir(directory)) fail(directory);
  if (sethostname(host_name, strlen(host_name))) fail("sethostname");
}
