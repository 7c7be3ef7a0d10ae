/*
 * Replaces the files that describe the host. src/processes/virtual/system-files.ts writes the fixed
 * ones below /ordeal. Those that describe a process are written here, when it asks for them.
 */
#include "files.h"
#include <ctype.h>

static char replacement[PATH_MAX + 32];

/* These entries of a process are the kernel's. */
static const char *const stable[] = {"fd",   "maps", "exe",  "auxv", "cmdline", "environ", "limits",
                                     "task", "comm", "root", "cwd",  "ns",      "children"};

static const char *fixed(const char *folder, const char *name) {
  snprintf(replacement, sizeof replacement, "/ordeal%s%s", folder, name);
  return replacement;
}

static int create(const char *name, long id) {
  snprintf(replacement, sizeof replacement, "/ordeal/generated/%s.%ld", name, id);
  return open(replacement, O_WRONLY | O_CREAT | O_TRUNC, 0644);
}

static const char *random_uuid(const Thread *t) {
  SCOPED_FD file = create("uuid", t->tid);
  u64 a = next_entropy(), b = next_entropy();
  dprintf(file, "%08lx-%04lx-4%03lx-8%03lx-%012lx\n", a >> 32, a >> 16 & 0xffff, a & 0xfff,
          b & 0xfff, b >> 16);
  return replacement;
}

/* Prints the value of a line of the kernel's `status`, and then `end`. */
static void copy_value(int file, const char *status, const char *label, const char *end) {
  const char *value = strstr(status, label);
  value = value ? value + strlen(label) + 1 : "0";
  dprintf(file, "%.*s%s", (int)strcspn(value, "\n"), value, end);
}

/* The emulated ids of the thread `tid`, which `t` has asked for. */
static void print_ids(int file, const Thread *t, pid_t tid, bool are_users) {
  for (const Thread *other = threads; other; other = other->next)
    if (other->tid == tid && other->state != GONE) t = other;
  const unsigned *ids = are_users ? t->ids.users : t->ids.groups;
  dprintf(file, "%u\t%u\t%u\t%u\n", ids[0], ids[1], ids[2], ids[1]);
}

/* `stat` or `status`, with the thread's identity and fixed usage. */
static const char *describe(const Thread *t, pid_t tid, const char *name) {
  static const char *const labels[] = {
      "Name:",   "Umask:",  "Tgid:",   "Pid:",    "PPid:",   "Uid:",    "Gid:",    "Threads:",
      "SigBlk:", "SigIgn:", "SigCgt:", "CapInh:", "CapPrm:", "CapEff:", "CapBnd:", "CapAmb:"};
  const char *status = read_proc(&(Thread){.tid = tid}, "status");
  const char *state = tid == t->tid ? "R (running)" : "S (sleeping)";
  if (strstr(status, "State:\tZ")) state = "Z (zombie)";
  SCOPED_FD file = create(name, tid);
  if (strcmp(name, "status") == 0) {
    for (size_t i = 0; i < COUNT(labels); i++) {
      dprintf(file, "%s\t", labels[i]);
      bool is_id = has_emulated_ids && strstr("Uid: Gid:", labels[i]);
      if (is_id) print_ids(file, t, tid, *labels[i] == 'U');
      else copy_value(file, status, labels[i], "\n");
    }
    dprintf(file, "State:\t%s\nTracerPid:\t0\nVmSize:\t4 kB\nVmRSS:\t4 kB\nVmData:\t4 kB\n", state);
    dprintf(file, "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n");
    return replacement;
  }
  dprintf(file, "%d (", tid);
  copy_value(file, status, "Name:", ") ");
  dprintf(file, "%c ", *state);
  copy_value(file, status, "PPid:", " ");
  dprintf(file, "%d %d 0 -1 0 0 0 0 0 1 1 0 0 20 0 ", getpgid(tid), getsid(tid));
  copy_value(file, status, "Threads:", " 0 100000 4096 1");
  dprintf(file, " 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n");
  return replacement;
}

/* If the path begins with this entry, removes it. */
static bool take_entry(char **path, const char *name) {
  if (strcspn(*path, "/") != strlen(name) || !starts_with(*path, name)) return false;
  *path += strlen(name);
  *path += strspn(*path, "/");
  return true;
}

static pid_t take_id(char **path) {
  pid_t id = (pid_t)strtol(*path, path, 10);
  *path += strspn(*path, "/");
  return id;
}

static const char *proc_file_for(const Thread *t, char *rest) {
  pid_t id;
  if (take_entry(&rest, "self")) id = t->process->pid;
  else if (take_entry(&rest, "thread-self")) id = t->tid;
  else if (isdigit(*rest)) id = take_id(&rest);
  else if (strcmp(rest, "sys/kernel/random/uuid") == 0) return random_uuid(t);
  else return *rest ? fixed("/proc/", rest) : nullptr;
  if (take_entry(&rest, "task") && isdigit(*rest)) id = take_id(&rest);
  if (!*rest || *rest == '.' || id <= 0 || kill(id, 0)) return nullptr;
  if (strcmp(rest, "stat") == 0 || strcmp(rest, "status") == 0) return describe(t, id, rest);
  /* The first process is the supervisor, whose arguments and variables are the host's. */
  for (size_t i = 0; id != 1 && i < COUNT(stable); i++)
    if (take_entry(&rest, stable[i])) return nullptr;
  return fixed("/proc/self/", rest);
}

/* The file to use in place of `path`, or nullptr. The text is valid until the next call. */
const char *system_file_for(const Thread *t, const Path *path) {
  const char *text = path->text;
  char folder[PATH_MAX] = "", whole[2 * PATH_MAX];
  /* An image has its own time zone and users. */
  bool is_of_host = !has_emulated_ids;
  bool is_zone = strcmp(text, "/etc/localtime") == 0 || strcmp(text, "/etc/timezone") == 0;
  if ((is_zone && is_of_host) || strcmp(text, "/etc/hostname") == 0) return fixed("", text);
  /* It is a link into /proc. */
  if (strcmp(text, "/etc/mtab") == 0) return fixed("/proc/", "mounts");
  /* A JVM reads its user's name and home at each start, and ignores USER and HOME. */
  if (t->process->is_jvm && is_of_host && strcmp(text, "/etc/passwd") == 0)
    return fixed("/etc/", "jvm-passwd");
  if (*text && *text != '/' && path->folder != AT_FDCWD) {
    SCOPED_FD own = borrow(t, path->folder);
    name_of(own, folder);
  }
  snprintf(whole, sizeof whole, "%s%s%s", folder, *folder ? "/" : "", text);
  return starts_with(whole, "/proc/") ? proc_file_for(t, whole + strlen("/proc/")) : nullptr;
}
