/* The attributes of files and file systems, without what differs between hosts. */
#include "../snapshot/snapshot.h"
#include <sys/statfs.h>
#include <sys/sysmacros.h>

#define BLOCK_BYTES 4096
#define SECTOR_BYTES 512

/* Completes the call, on the file that an open of its path would find. */
static long look_up(Thread *t, int folder_at, int text_at, Path *path) {
  Request request = request_of(t);
  t->call.is_free = true;
  read_path(t, folder_at, text_at, path);
  const char *other = system_file_for(t, path);
  replace_path(&request, text_at, other);
  /* The kernel may leave out the times and links that the program does not ask for. */
  bool is_statx = request.number == SYS_statx;
  if (is_statx) request.args[3] |= STATX_BASIC_STATS;
  long result = perform(t, other || is_statx ? &request : nullptr);
  record_failure(t, path, result);
  return result;
}

Progress on_access(Thread *t) {
  Path path;
  if (number_of(t) == SYS_access) look_up(t, NO_ARGUMENT, 0, &path);
  else look_up(t, 0, 1, &path);
  return DONE;
}

/* A link, a socket or a pipe belongs to whoever asks. */
static void show_owner(const Thread *t, struct stat *file, const Path *path) {
  Owner owner = S_ISCHR(file->st_mode) ? (Owner){} : owner_of_thread(t);
  if (can_have_owner(file->st_mode)) {
    struct stat found = {};
    SCOPED_FD own = number_of(t) == SYS_fstat ? borrow(t, arg(t, 0)) : find_file(t, path, 0);
    stat_with_owner(own, &found);
    if (!starts_with(path->text, "/proc/")) owner = (Owner){found.st_uid, found.st_gid};
  }
  file->st_uid = owner.user;
  file->st_gid = owner.group;
}

static void normalize(const Thread *t, struct stat *file, const Path *path) {
  if (has_emulated_ids) show_owner(t, file, path);
  Inode *inode = inode_for(file);
  inode->is_library |= has_fixed_time(path->text);
  show_times(file, inode);
  if (S_ISDIR(file->st_mode) && is_starting_up()) {
    SCOPED_FD own = number_of(t) == SYS_fstat ? borrow(t, arg(t, 0)) : find_file(t, path, 0);
    if (is_temporary_folder(own)) show_start_date(file);
  }
  /* MariaDB does not sync a log that is on the same device as this folder. */
  file->st_dev = strcmp(path->text, "/dev/shm") == 0 ? 2 : 1;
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
  Path path;
  bool has_folder = number_of(t) == SYS_newfstatat;
  u64 address = arg(t, has_folder ? 2 : 1);
  long result = has_folder
                    ? look_up(t, 0, 1, &path)
                    : look_up(t, NO_ARGUMENT, number_of(t) == SYS_fstat ? NO_ARGUMENT : 0, &path);
  if (result != 0 || !peek(t, address, &file, sizeof file)) return DONE;
  normalize(t, &file, &path);
  poke(t, address, &file, sizeof file);
  return DONE;
}

Progress on_statx(Thread *t) {
  struct statx x;
  Path path;
  if (look_up(t, 0, 1, &path) != 0 || !peek(t, arg(t, 4), &x, sizeof x)) return DONE;
  struct stat file = {
      .st_dev = makedev(x.stx_dev_major, x.stx_dev_minor),
      .st_ino = x.stx_ino,
      .st_mode = x.stx_mode,
      .st_nlink = x.stx_nlink,
      .st_uid = x.stx_uid,
      .st_gid = x.stx_gid,
      .st_size = (off_t)x.stx_size,
      .st_mtim = {x.stx_mtime.tv_sec, x.stx_mtime.tv_nsec},
  };
  normalize(t, &file, &path);
  struct statx result = {
      .stx_mask = STATX_BASIC_STATS,
      .stx_blksize = file.st_blksize,
      .stx_nlink = file.st_nlink,
      .stx_uid = file.st_uid,
      .stx_gid = file.st_gid,
      .stx_mode = x.stx_mode,
      .stx_ino = file.st_ino,
      .stx_size = file.st_size,
      .stx_blocks = file.st_blocks,
      .stx_atime = {.tv_sec = file.st_atime, .tv_nsec = file.st_atim.tv_nsec},
      .stx_ctime = {.tv_sec = file.st_ctime, .tv_nsec = file.st_ctim.tv_nsec},
      .stx_mtime = {.tv_sec = file.st_mtime, .tv_nsec = file.st_mtim.tv_nsec},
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
  if (perform(t, nullptr) != 0 || !peek(t, arg(t, 1), &disk, sizeof disk)) return DONE;
  disk.f_blocks = disk.f_files = 1 << 25;
  disk.f_bfree = disk.f_bavail = disk.f_ffree = 1 << 24;
  disk.f_fsid = (fsid_t){};
  poke(t, arg(t, 1), &disk, sizeof disk);
  return DONE;
}
