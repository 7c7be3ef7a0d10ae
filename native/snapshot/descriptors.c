/* The descriptors of an image. The supervisor creates them, and the new process inherits them. */
#include "snapshot.h"
#include <dirent.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>

#define MOST_DESCRIPTORS 4096

typedef struct {
  /* A JVM keeps one end of a CLOSED_PAIR of sockets. */
  enum { UNUSED, DUPLICATE, OUTPUT, NAMED, PIPE, EVENT, EPOLL, TCP, CLOSED_PAIR } kind;
  /* Of a DUPLICATE. */
  int original;
  Inode inode;
  /* What follows is not stored as it is. `info` is the text of /proc/PID/fdinfo. */
  char *path, *info;
  SavedSocket *socket;
  int created;
} Descriptor;

static Descriptor all[MOST_DESCRIPTORS];
static int count;

static u64 field(const char *text, const char *name, int base) {
  const char *found = strstr(text, name);
  return found ? strtoul(found + strlen(name), nullptr, base) : 0;
}

static int flags_of(const Descriptor *d) { return (int)field(d->info, "flags:", 8); }

/* Duplicates share their flags and their position. */
static bool is_duplicate(const Thread *t, int own, int fd) {
  SCOPED_FD other = borrow(t, fd);
  int flags = fcntl(own, F_GETFL), before = fcntl(other, F_GETFL);
  fcntl(own, F_SETFL, flags ^ O_NONBLOCK);
  bool has_changed = fcntl(other, F_GETFL) != before;
  fcntl(own, F_SETFL, flags);
  return has_changed;
}

static bool can_reopen(const char *path, int own) {
  struct stat file;
  return !fstat(own, &file) && file.st_nlink > 0 && !S_ISFIFO(file.st_mode) &&
         !starts_with(path, "/proc/") && !starts_with(path, "/ordeal/generated/");
}

/* UNUSED if it cannot be restored. */
static int kind_of(const Inode *inode, const char *path, int own) {
  int unread = 0;
  if (inode->is_output) return OUTPUT;
  if (inode->socket) return TCP;
  if (*path == '/') return can_reopen(path, own) ? NAMED : UNUSED;
  if (ends_with(path, "[eventfd]")) return EVENT;
  if (ends_with(path, "[eventpoll]")) return EPOLL;
  if (ioctl(own, FIONREAD, &unread) || unread > 0) return UNUSED;
  if (starts_with(path, "pipe:")) return PIPE;
  bool has_peer_closed = is_ready(own, POLLRDHUP) && is_ready(own, 0);
  return starts_with(path, "socket:") && has_peer_closed ? CLOSED_PAIR : UNUSED;
}

static const char *save_descriptor(const Thread *t, int fd) {
  char name[32], path[PATH_MAX];
  SCOPED_FD own = borrow(t, fd);
  Descriptor *d = &all[fd];
  *d = (Descriptor){.inode = *inode_of(own)};
  snprintf(name, sizeof name, "fd/%d", fd);
  read_proc_link(t, name, path);
  if (own >= 0 && !(d->kind = kind_of(&d->inode, path, own)))
    return "it has a descriptor that cannot be restored, such as a UDP socket or a deleted file";
  for (int other = 0; other < fd && d->kind > OUTPUT; other++) {
    if (all[other].inode.inode != d->inode.inode || !is_duplicate(t, own, other)) continue;
    d->kind = DUPLICATE;
    d->original = other;
    break;
  }
  snprintf(name, sizeof name, "fdinfo/%d", fd);
  const char *info = read_proc(t, name);
  if (*info && !ends_with(info, "\n")) return "it watches too many descriptors";
  put(d, offsetof(Descriptor, path));
  put_text(path);
  put_text(info);
  return d->kind == TCP ? save_socket(d->inode.socket, own) : nullptr;
}

const char *save_descriptors(const Thread *t) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/fd", t->tid);
  DIR *folder = opendir(path);
  if (!folder) return "its descriptors cannot be read";
  count = 0;
  for (const struct dirent *entry; (entry = readdir(folder));) {
    int fd = (int)strtol(entry->d_name, nullptr, 10);
    if (fd >= count) count = fd + 1;
  }
  closedir(folder);
  if (count > MOST_DESCRIPTORS) return "it has too many descriptors";
  put(&count, sizeof count);
  const char *why_not = nullptr;
  for (int fd = 0; fd < count && !why_not; fd++) why_not = save_descriptor(t, fd);
  return why_not;
}

/* Above the numbers of the process, so that none is replaced while they are put in place. */
static int move_up(int fd, const char *what) {
  int moved = fd < 0 ? -1 : fcntl(fd, F_DUPFD, count + STDERR_FILENO + 1);
  if (moved < 0) fail(what);
  close(fd);
  return moved;
}

static void create_pipe(const char *name) {
  int ends[2];
  if (pipe(ends)) fail("pipe");
  for (Descriptor *d = all; d < all + count; d++)
    if (d->kind == PIPE && strcmp(d->path, name) == 0)
      d->created = move_up(dup(ends[(flags_of(d) & O_ACCMODE) == O_WRONLY]), name);
  close(ends[0]);
  close(ends[1]);
}

static int create(const Descriptor *d) {
  int ends[2] = {-1, -1};
  if (d->kind == NAMED) return open(d->path, flags_of(d));
  if (d->kind == EPOLL) return epoll_create1(0);
  if (d->kind == TCP) return socket(AF_UNIX, SOCK_STREAM, 0);
  if (d->kind == EVENT)
    return eventfd(field(d->info, "eventfd-count:", 16),
                   field(d->info, "eventfd-semaphore:", 10) ? EFD_SEMAPHORE : 0);
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0) close(ends[1]);
  return ends[0];
}

void create_descriptors() {
  get(&count, sizeof count);
  for (Descriptor *d = all; d < all + count; d++) {
    get(d, offsetof(Descriptor, path));
    d->path = get_text();
    d->info = get_text();
    if (d->kind == TCP) d->socket = read_socket();
  }
  for (Descriptor *d = all; d < all + count; d++) {
    if (d->kind == PIPE && !d->created) create_pipe(d->path);
    else if (d->kind > OUTPUT && !d->created) d->created = move_up(create(d), d->path);
  }
}

/* The kernel lists them by its own addresses, and the order of adding is the order of events. */
static void add_watches(int epoll, const char *info) {
  for (int fd = 0; fd < count; fd++)
    for (const char *line = info; (line = strstr(line, "tfd:")); line++) {
      if ((int)field(line, "tfd:", 10) != fd) continue;
      struct epoll_event event = {field(line, "events:", 16), {.u64 = field(line, "data:", 16)}};
      if (epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event)) _exit(1);
    }
}

/* Runs in the new process, before its execve. */
void inherit_descriptors() {
  int output = fcntl(STDOUT_FILENO, F_DUPFD, count);
  for (int fd = 0; fd < count; fd++) {
    const Descriptor *d = &all[fd];
    if (d->kind == UNUSED) close(fd);
    else dup2(d->kind == OUTPUT ? output : d->kind == DUPLICATE ? d->original : d->created, fd);
  }
  for (int fd = 0; fd < count; fd++)
    if (all[fd].kind == EPOLL) add_watches(fd, all[fd].info);
  syscall(SYS_close_range, count, ~0U, 0);
}

/* A line is "lock: 1: POSIX ADVISORY WRITE pid device:inode first last", where last can be EOF. */
static void restore_lock(Thread *t, int fd, const char *line) {
  char kind[16] = "", mode[16] = "", first[32] = "", last[32] = "";
  sscanf(line, "lock: %*s %15s %*s %15s %*s %*s %31s %31s", kind, mode, first, last);
  bool is_write = strcmp(mode, "WRITE") == 0;
  struct flock lock = {.l_type = is_write ? F_WRLCK : F_RDLCK,
                       .l_start = strtol(first, nullptr, 10)};
  if (*last != 'E') lock.l_len = strtol(last, nullptr, 10) - lock.l_start + 1;
  if (strcmp(kind, "FLOCK") == 0) RUN(t, flock, fd, LOCK_NB | (is_write ? LOCK_EX : LOCK_SH));
  else RUN(t, fcntl, fd, *kind == 'P' ? F_SETLK : F_OFD_SETLK, in_scratch(&lock, sizeof lock));
}

/* Call it after `restore_memory`: to close a file that was mapped would release its locks. */
void finish_descriptors(Thread *t) {
  for (int fd = 0; fd < count; fd++) {
    Descriptor *d = &all[fd];
    SCOPED_FD own = borrow(t, fd);
    if (d->created) close(d->created);
    if (d->kind == NAMED) lseek(own, (off_t)field(d->info, "pos:", 10), SEEK_SET);
    if (d->kind >= OUTPUT) restore_inode(own, &d->inode);
    if (d->kind == TCP) inode_of(own)->socket = restore_socket(d->socket, own);
    fcntl(own, F_SETFL, flags_of(d));
    if (flags_of(d) & O_CLOEXEC) RUN(t, fcntl, fd, F_SETFD, FD_CLOEXEC);
    for (const char *line = d->info; (line = strstr(line, "lock:")); line++)
      restore_lock(t, fd, line);
    free(d->path);
    free(d->info);
  }
}
