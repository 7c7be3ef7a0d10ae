/* The calls that change a file or a folder. The kernel makes the change, and its times move here.
 */
#include "../snapshot/snapshot.h"
#include <sys/un.h>

/* What a call changes, and which of its arguments name the file. For RENAME, that is the target. */
typedef struct {
  enum { CONTENT, ATTRIBUTES, TIMES, CREATE, LINK, REMOVE, RENAME } kind;
  int folder_at, text_at;
  /* Whether it follows a last symbolic link, unless the argument `flags_at` forbids that. */
  bool follows;
  int flags_at;
} Change;

#define BY_FD(at) .folder_at = (at), .text_at = NO_ARGUMENT
#define BY_PATH(at) .folder_at = NO_ARGUMENT, .text_at = (at)
#define IN_FOLDER(at) .folder_at = (at), .text_at = (at) + 1

static const Change changes[] = {
    [SYS_pwrite64] = {CONTENT, BY_FD(0)},
    [SYS_pwritev] = {CONTENT, BY_FD(0)},
    [SYS_pwritev2] = {CONTENT, BY_FD(0)},
    [SYS_ftruncate] = {CONTENT, BY_FD(0)},
    [SYS_fallocate] = {CONTENT, BY_FD(0)},
    [SYS_copy_file_range] = {CONTENT, BY_FD(2)},
    [SYS_truncate] = {CONTENT, BY_PATH(0), .follows = true},
    [SYS_chmod] = {ATTRIBUTES, BY_PATH(0), .follows = true},
    [SYS_fchmod] = {ATTRIBUTES, BY_FD(0)},
    [SYS_fchmodat] = {ATTRIBUTES, IN_FOLDER(0), .follows = true},
    [SYS_chown] = {ATTRIBUTES, BY_PATH(0), .follows = true},
    [SYS_lchown] = {ATTRIBUTES, BY_PATH(0)},
    [SYS_fchown] = {ATTRIBUTES, BY_FD(0)},
    [SYS_fchownat] = {ATTRIBUTES, IN_FOLDER(0), .follows = true, .flags_at = 4},
    [SYS_setxattr] = {ATTRIBUTES, BY_PATH(0), .follows = true},
    [SYS_lsetxattr] = {ATTRIBUTES, BY_PATH(0)},
    [SYS_fsetxattr] = {ATTRIBUTES, BY_FD(0)},
    [SYS_removexattr] = {ATTRIBUTES, BY_PATH(0), .follows = true},
    [SYS_lremovexattr] = {ATTRIBUTES, BY_PATH(0)},
    [SYS_fremovexattr] = {ATTRIBUTES, BY_FD(0)},
    [SYS_utime] = {TIMES, BY_PATH(0), .follows = true},
    [SYS_utimes] = {TIMES, BY_PATH(0), .follows = true},
    [SYS_futimesat] = {TIMES, IN_FOLDER(0), .follows = true},
    [SYS_utimensat] = {TIMES, IN_FOLDER(0), .follows = true, .flags_at = 3},
    [SYS_mkdir] = {CREATE, BY_PATH(0)},
    [SYS_mkdirat] = {CREATE, IN_FOLDER(0)},
    [SYS_mknod] = {CREATE, BY_PATH(0)},
    [SYS_mknodat] = {CREATE, IN_FOLDER(0)},
    [SYS_symlink] = {CREATE, BY_PATH(1)},
    [SYS_symlinkat] = {CREATE, IN_FOLDER(1)},
    [SYS_link] = {LINK, BY_PATH(1)},
    [SYS_linkat] = {LINK, IN_FOLDER(2)},
    [SYS_unlink] = {REMOVE, BY_PATH(0)},
    [SYS_rmdir] = {REMOVE, BY_PATH(0)},
    [SYS_unlinkat] = {REMOVE, IN_FOLDER(0)},
    [SYS_rename] = {RENAME, BY_PATH(1)},
    [SYS_renameat] = {RENAME, IN_FOLDER(2)},
    [SYS_renameat2] = {RENAME, IN_FOLDER(2)},
};

/* The kernel has stored the given times. Only those that mean "now" are wrong. */
static void set_times(const Thread *t, int own, u64 address) {
  struct timespec given[] = {{0, address ? 0 : UTIME_NOW}, {0, address ? 0 : UTIME_NOW}};
  struct stat file;
  if (address && number_of(t) == SYS_utimensat) peek(t, address, given, sizeof given);
  if (fstat(own, &file)) return;
  touch_attributes(own);
  Nanos now = clock_value(CLOCK_REALTIME);
  if (given[0].tv_nsec != UTIME_OMIT)
    inode_for(&file)->accessed = given[0].tv_nsec == UTIME_NOW ? now : from_timespec(file.st_atim);
  if (given[1].tv_nsec != UTIME_OMIT)
    set_modified(own, given[1].tv_nsec == UTIME_NOW ? now : from_timespec(file.st_mtim));
}

/* `before` is the file that the entry had, or -1. Returns whether the call has succeeded. */
static bool perform_on_entry(Thread *t, bool creates, const Path *path, int before) {
  struct stat file;
  Inode *replaced = fstat(before, &file) ? nullptr : inode_for(&file);
  long result = perform(t, nullptr);
  record_failure(t, path, result);
  if (result != 0) return false;
  touch_attributes(before);
  if (replaced) replaced->is_removed = fstat(before, &file) || file.st_nlink == 0;
  SCOPED_FD after = find_file(t, path, O_NOFOLLOW);
  SCOPED_FD parent = find_parent(t, path);
  if (creates) own_new_file(t, after);
  if (creates) touch_new(after);
  else touch_attributes(after);
  touch_content(parent);
  return true;
}

/* A power loss can bring a removed file back, so the simulation gets all of it. */
static void report_removed(const FileCall *call, int own) {
  char text[PATH_MAX];
  report_replaced(own, 0, S_ISREG(call->mode) ? call->size : 0);
  long length = S_ISLNK(call->mode) ? readlinkat(own, "", text, sizeof text) : 0;
  if (length > 0) emit(M_OLD, 0, 0, text, length);
}

static Progress change_entry(Thread *t, const Change *change, const Path *path, int before) {
  static const FileCallKind kinds[] = {
      [CREATE] = D_CREATE, [LINK] = D_LINK, [REMOVE] = D_REMOVE, [RENAME] = D_RENAME};
  char name[PATH_MAX], source_name[PATH_MAX];
  Path from;
  bool adds = change->kind == CREATE || change->kind == LINK;
  /* These fail without the disk. */
  if (adds ? before >= 0 : change->kind == REMOVE && before < 0) return DONE;
  bool has_source = change->kind == LINK || change->kind == RENAME;
  bool has_folder = change->folder_at != NO_ARGUMENT;
  bool follows = number_of(t) == SYS_linkat && arg(t, 4) & AT_SYMLINK_FOLLOW;
  if (has_source) read_path(t, has_folder ? 0 : NO_ARGUMENT, has_folder, &from);
  SCOPED_FD source = has_source ? find_file(t, &from, follows ? 0 : O_NOFOLLOW) : -1;
  FileCall call = file_call(kinds[change->kind], before);
  if (number_of(t) == SYS_renameat2 && arg(t, 4) & RENAME_EXCHANGE) call.kind = D_EXCHANGE;
  call.source_mode = file_call(D_READ, source).mode;
  name_entry(t, path, name);
  name_of(source, source_name);
  if (!is_permitted(t, &call, name, source_name)) return wait_or_fail(t);
  if (!adds && is_on_disk(&call, name)) report_removed(&call, before);
  if (!perform_on_entry(t, change->kind == CREATE, path, before)) return DONE;
  SCOPED_FD created = change->kind == CREATE ? find_file(t, path, O_NOFOLLOW) : -1;
  if (created >= 0) call = file_call(D_CREATE, created);
  bool is_special = created >= 0 && !S_ISREG(call.mode) && !S_ISDIR(call.mode);
  if (is_special || call.kind == D_LINK || call.kind == D_EXCHANGE || S_ISDIR(call.source_mode))
    note_unrepeatable();
  report_change(t->tid, &call, name, source_name);
  SCOPED_FD source_parent = change->kind == RENAME ? find_parent(t, &from) : -1;
  touch_content(source_parent);
  return DONE;
}

static long perform_on_attributes(Thread *t, const Change *change, int own) {
  if (!has_emulated_ids || own < 0 || !strstr(call_name(number_of(t)), "chown"))
    return perform(t, nullptr);
  int at = 1 + (change->text_at == NO_ARGUMENT ? change->folder_at : change->text_at);
  long result = change_owner(t, own, (Owner){arg(t, at), arg(t, at + 1)});
  respond(t, result);
  return result;
}

Progress on_change(Thread *t) {
  const Change *change = &changes[number_of(t)];
  Path path;
  struct stat file;
  t->call.is_free = true;
  read_path(t, change->folder_at, change->text_at, &path);
  u64 flags = change->flags_at ? arg(t, change->flags_at) : 0;
  bool follows = change->follows && !(flags & AT_SYMLINK_NOFOLLOW);
  SCOPED_FD own = find_file(t, &path, follows ? 0 : O_NOFOLLOW);
  switch (change->kind) {
  case CONTENT: return fstat(own, &file) || !S_ISREG(file.st_mode) ? DONE : change_content(t, own);
  case ATTRIBUTES:
    if (strstr(call_name(number_of(t)), "xattr")) note_unrepeatable();
    if (perform_on_attributes(t, change, own) == 0) touch_attributes(own);
    break;
  case TIMES:
    if (perform(t, nullptr) == 0) set_times(t, own, arg(t, change->text_at + 1));
    break;
  case CREATE:
  case LINK:
  case REMOVE:
  case RENAME: return change_entry(t, change, &path, own);
  }
  return DONE;
}

/* The bind of a Unix socket to a path creates an entry. */
Progress on_path_bind(Thread *t) {
  struct sockaddr_un address = {};
  Path path = {.folder = AT_FDCWD};
  peek(t, arg(t, 1), &address, LEAST((socklen_t)arg(t, 2), sizeof address));
  memcpy(path.text, address.sun_path, sizeof address.sun_path);
  if (address.sun_family != AF_UNIX || !*path.text) return DONE;
  note_unrepeatable();
  perform_on_entry(t, true, &path, -1);
  return DONE;
}
