/*
 * Files are the kernel's. These handlers hide what differs between runs, because any different
 * value can shift the counters of a JIT compiler, and with them the order of threads.
 */
#include "calls.h"
#include <sys/file.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

#define BLOCK_BYTES 4096
#define SECTOR_BYTES 512
#define LOCK_INTERVAL (5 * MS)
#define MOST_RESERVED 30000
/* The start of a trial's virtual time, 1 January 2026. */
#define EPOCH (1767225600 * SECOND)

static Nanos trial_start;

/* A file that was modified at or after this real time was modified by the trial. */
void set_trial_start(Nanos real_time) { trial_start = real_time; }

/* A path in /proc leads to /ordeal/proc, which has fixed texts and links to what is stable. */
Progress on_open(Thread *t) {
  int at = number_of(t) == SYS_openat;
  char path[256];
  t->call.is_free = true;
  peek_text(t, arg(t, at), path, sizeof path);
  if (trace) fprintf(trace, "  %s\n", path);
  if (strncmp(path, "/proc/", strlen("/proc/")) != 0) return DONE;
  char *rest;
  long pid = strtol(path + strlen("/proc/"), &rest, 10);
  if (pid > 0 && (kill((pid_t)pid, 0) || strncmp(rest, "/fd", strlen("/fd")) == 0)) return DONE;
  snprintf(page->scratch, sizeof page->scratch, "/ordeal/proc/%s%s", pid > 0 ? "self" : "", rest);
  Request request = request_of(t);
  request.args[at] = SCRATCH_ADDRESS;
  perform(t, &request);
  return DONE;
}

/* An older file keeps its time, because Python's bytecode files are valid only with that. */
static void normalize(struct stat *file) {
  Inode *inode = inode_at(file->st_dev, file->st_ino);
  Nanos modified = LEAST(file->st_mtime, INT_MAX) * SECOND + file->st_mtim.tv_nsec;
  if (!S_ISREG(file->st_mode) || modified >= trial_start)
    modified = inode->written_at ? inode->written_at : EPOCH;
  file->st_mtim = (struct timespec){modified / SECOND, modified % SECOND};
  file->st_atim = file->st_ctim = file->st_mtim;
  file->st_dev = 1;
  file->st_ino = visible_number(inode);
  if (S_ISDIR(file->st_mode)) {
    file->st_size = BLOCK_BYTES;
    file->st_nlink = 1;
  }
  file->st_blksize = BLOCK_BYTES;
  file->st_blocks = (file->st_size + SECTOR_BYTES - 1) / SECTOR_BYTES;
}

Progress on_stat(Thread *t) {
  struct stat file;
  u64 address = arg(t, number_of(t) == SYS_newfstatat ? 2 : 1);
  t->call.is_free = true;
  if (perform(t, NULL) != 0 || !peek(t, address, &file, sizeof file)) return DONE;
  normalize(&file);
  poke(t, address, &file, sizeof file);
  return DONE;
}

Progress on_statx(Thread *t) {
  struct statx x;
  t->call.is_free = true;
  if (perform(t, NULL) != 0 || !peek(t, arg(t, 4), &x, sizeof x)) return DONE;
  struct stat file = {
      .st_dev = makedev(x.stx_dev_major, x.stx_dev_minor),
      .st_ino = x.stx_ino,
      .st_mode = x.stx_mode,
      .st_nlink = x.stx_nlink,
      .st_size = (off_t)x.stx_size,
      .st_mtim = {x.stx_mtime.tv_sec, x.stx_mtime.tv_nsec},
  };
  normalize(&file);
  struct statx_timestamp time = {.tv_sec = file.st_mtime, .tv_nsec = file.st_mtim.tv_nsec};
  struct statx result = {
      .stx_mask = STATX_BASIC_STATS,
      .stx_blksize = file.st_blksize,
      .stx_nlink = file.st_nlink,
      .stx_uid = x.stx_uid,
      .stx_gid = x.stx_gid,
      .stx_mode = x.stx_mode,
      .stx_ino = file.st_ino,
      .stx_size = file.st_size,
      .stx_blocks = file.st_blocks,
      .stx_atime = time,
      .stx_ctime = time,
      .stx_mtime = time,
      .stx_rdev_major = x.stx_rdev_major,
      .stx_rdev_minor = x.stx_rdev_minor,
      .stx_dev_minor = file.st_dev,
  };
  poke(t, arg(t, 4), &result, sizeof result);
  return DONE;
}

Progress on_statfs(Thread *t) {
  struct statfs disk;
  t->call.is_free = true;
  if (perform(t, NULL) != 0 || !peek(t, arg(t, 1), &disk, sizeof disk)) return DONE;
  disk.f_blocks = disk.f_files = 1 << 25;
  disk.f_bfree = disk.f_bavail = disk.f_ffree = 1 << 24;
  disk.f_fsid = (fsid_t){0};
  poke(t, arg(t, 1), &disk, sizeof disk);
  return DONE;
}

/* Keeps a removed file open. Whether a new file reuses its inode would depend on the host. */
Progress on_remove(Thread *t) {
  static int reserved;
  long number = number_of(t);
  bool is_renameat = number == SYS_renameat || number == SYS_renameat2;
  int at = is_renameat ? 3 : number == SYS_rename || number == SYS_unlinkat;
  int folder = is_renameat || number == SYS_unlinkat ? (int)arg(t, at - 1) : AT_FDCWD;
  char path[PATH_MAX];
  t->call.is_free = true;
  snprintf(path, sizeof path, "/proc/%d/cwd", t->tid);
  SCOPED_FD base = folder == AT_FDCWD ? open(path, O_PATH) : borrow(t, folder);
  peek_text(t, arg(t, at), path, sizeof path);
  if (reserved < MOST_RESERVED && openat(base, path, O_PATH | O_NOFOLLOW) >= 0) reserved++;
  return DONE;
}

/* Nothing shows when a lock becomes free, so a waiter tries again and again. */
Progress on_lock(Thread *t) {
  Request request = request_of(t);
  if (request.number == SYS_flock && arg(t, 1) & (LOCK_NB | LOCK_UN)) return DONE;
  if (request.number == SYS_flock) request.args[1] |= LOCK_NB;
  else request.args[1] = (int)arg(t, 1) == F_SETLKW ? F_SETLK : F_OFD_SETLK;
  long result = attempt(t, request);
  if (result != -EAGAIN) return respond(t, result);
  t->deadline = page->now + LOCK_INTERVAL;
  return is_interrupted(t, 0) ? DONE : WAITS;
}
