/*
 * The files that a start-up has named. Each is reported once, with its version from before the
 * call. A stored start-up is valid only while all of them have that version.
 */
#include "snapshot.h"
#include <dirent.h>
#include <search.h>

/* Each entry begins with one of these, and then has the path. */
#define NAMED 'n'
#define LISTED 'l'

static void *entries;

static int compare(const void *a, const void *b) { return strcmp(a, b); }

/* Returns whether it is new. */
static bool add_entry(const char *entry) {
  if (tfind(entry, &entries, compare)) return false;
  if (!tsearch(copy_text(entry), &entries, compare)) fail("tsearch");
  return true;
}

static u64 hash_of_content(const char *path) {
  static char piece[1 << 16];
  u64 hash = 0;
  SCOPED_FD fd = open(path, O_RDONLY);
  for (long length; (length = read(fd, piece, sizeof piece)) > 0;)
    add_to_hash(&hash, piece, length);
  return hash;
}

/* A sum, because the order of the entries depends on the file system. */
static u64 hash_of_names(const char *path) {
  u64 sum = 0;
  DIR *folder = opendir(path);
  for (const struct dirent *entry; folder && (entry = readdir(folder));) {
    u64 hash = entry->d_type;
    add_to_hash(&hash, entry->d_name, strlen(entry->d_name));
    sum += hash;
  }
  if (folder) closedir(folder);
  return sum;
}

/* The time of such a folder differs at each start. So a start-up sees the trial's start date. */
bool is_temporary_folder(int own) {
  char path[PATH_MAX];
  name_of(own, path);
  const char *rest = starts_with(path, "/ordeal/") ? path + strlen("/ordeal") : path;
  return strcmp(rest, "/tmp") == 0 || starts_with(rest, "/tmp/");
}

static u64 version_of(const char *path, bool is_listed) {
  char target[PATH_MAX];
  struct stat file;
  u64 hash = 0;
  long length = readlink(path, target, sizeof target);
  if (length > 0) add_to_hash(&hash, target, length);
  if (stat(path, &file)) return hash + errno;
  if (has_emulated_ids) {
    SCOPED_FD own = open(path, O_PATH);
    stat_with_owner(own, &file);
  }
  u64 facts[6] = {file.st_mode, (u64)file.st_uid << 32 | file.st_gid};
  if (is_listed) facts[2] = hash_of_names(path);
  if (S_ISDIR(file.st_mode) && is_stamped(&file)) {
    SCOPED_FD own = open(path, O_PATH);
    if (!is_temporary_folder(own)) facts[4] = from_timespec(file.st_mtim);
  }
  if (S_ISREG(file.st_mode)) {
    bool is_of_host = is_from_before_trial(&file);
    facts[2] = file.st_nlink;
    facts[3] = file.st_size;
    facts[4] = is_of_host || is_stamped(&file) ? from_timespec(file.st_mtim) : 0;
    facts[5] = is_of_host ? (u64)from_timespec(file.st_ctim) : hash_of_content(path);
  }
  add_to_hash(&hash, facts, sizeof facts);
  return hash;
}

void report_version(const char *path, bool is_listed) {
  char text[2 * PATH_MAX + 32];
  bool exists = faccessat(AT_FDCWD, path, F_OK, AT_SYMLINK_NOFOLLOW) == 0;
  int length = snprintf(text, sizeof text, "%016lx%s", version_of(path, is_listed), path);
  emit(M_VERSION, is_listed, exists, text, length);
}

/* The supervisor supplies what is in these folders. */
static bool is_fixed(const char *path) {
  return starts_with(path, "/proc/") || starts_with(path, "/sys/") ||
         (starts_with(path, "/dev/") && !starts_with(path, "/dev/shm/"));
}

void note_path(const char *path, bool is_listed) {
  char entry[2 * PATH_MAX + 1];
  if (!is_starting_up() || is_fixed(path)) return;
  snprintf(entry, sizeof entry, "%c%s", is_listed ? LISTED : NAMED, path);
  if (!add_entry(entry)) return;
  report_version(path, is_listed);
  /* Only a file that the trial has written is the same on every host. */
  struct stat file;
  if (stat(path, &file) == 0 && S_ISREG(file.st_mode) && is_stamped(&file))
    stir_entropy(&(u64){hash_of_content(path)}, sizeof(u64));
}

/* The argument that is a path, for the calls whose handler reads none. Otherwise NO_ARGUMENT. */
static int path_argument_of(long number) {
  switch (number) {
  case SYS_readlink:
  case SYS_chdir:
  case SYS_statfs:
  case SYS_getxattr:
  case SYS_lgetxattr:
  case SYS_listxattr:
  case SYS_llistxattr: return 0;
  case SYS_readlinkat:
  case SYS_execveat: return 1;
  default: return NO_ARGUMENT;
  }
}

/* Whether the filter must stop a call that it otherwise lets pass. */
bool must_note_call(long number) {
  return is_starting_up() && path_argument_of(number) != NO_ARGUMENT;
}

void note_call(Thread *t) {
  Path path;
  int at = path_argument_of(number_of(t));
  if (at == NO_ARGUMENT) return;
  t->call.is_free = true;
  if (is_starting_up()) read_path(t, at == 1 ? 0 : NO_ARGUMENT, at, &path);
}

static void save_entry(const void *node, VISIT visit, int) {
  if (visit != postorder && visit != leaf) return;
  const char *entry = *(const char *const *)node;
  SCOPED_FD own = open(entry + 1, O_PATH);
  put_text(entry);
  put(inode_of(own), sizeof(Inode));
}

void save_named_files() {
  twalk(entries, save_entry);
  put_text("");
}

/* The file keeps the number and the times that the program has seen, and is listed as loaded. */
void restore_inode(int own, const Inode *saved) {
  if (saved->is_recorded) record_file(own);
  Inode *inode = inode_of(own);
  inode->number = saved->number;
  inode->modified = saved->modified;
  inode->changed = saved->changed;
  inode->accessed = saved->accessed;
  inode->is_library = saved->is_library;
  inode->is_written = saved->is_written;
}

void restore_named_files() {
  char *entry;
  for (Inode saved; *(entry = get_text()); free(entry)) {
    Path path = {.folder = AT_FDCWD};
    SCOPED_FD own = open(entry + 1, O_PATH);
    add_entry(entry);
    get(&saved, sizeof saved);
    snprintf(path.text, sizeof path.text, "%s", entry + 1);
    if (own >= 0) restore_inode(own, &saved);
    else record_failure(nullptr, &path, -ENOENT);
  }
  free(entry);
}
