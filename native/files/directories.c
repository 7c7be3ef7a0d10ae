/*
 * Lists a directory in the order of a hash of the names, which is the same on every file system.
 * The file position is the next hash, so entries can be removed between two calls.
 */
#include "../snapshot/snapshot.h"
#include <dirent.h>

#define END_POSITION (1 << 30)

typedef struct dirent64 Entry;

static off_t position_of(const char *name) {
  u64 hash = 0;
  for (; *name; name++) hash = hash * 131 + (unsigned char)*name;
  return (off_t)(random_next(&hash) % END_POSITION);
}

static int compare(const void *a, const void *b) {
  const Entry *first = *(Entry *const *)a, *second = *(Entry *const *)b;
  int order = (int)(first->d_off - second->d_off);
  return order ? order : strcmp(first->d_name, second->d_name);
}

/* The host may or may not have it: see bytecode.c. */
static bool is_host_bytecode(int folder, const char *name) {
  struct stat file;
  return strcmp(name, "__pycache__") == 0 && !fstatat(folder, name, &file, 0) && !is_stamped(&file);
}

/* The entries from that position on, in order. They are valid until the next call. */
static Entry **entries_from(int own, off_t position, size_t *count) {
  static Buffer all, kept;
  static char part[1 << 15];
  all.length = kept.length = 0;
  lseek(own, 0, SEEK_SET);
  for (long length; (length = getdents64(own, part, sizeof part)) > 0;) append(&all, part, length);
  for (size_t at = 0; at < all.length;) {
    Entry *entry = (Entry *)(all.bytes + at);
    entry->d_off = position_of(entry->d_name);
    if (entry->d_off >= position && !is_host_bytecode(own, entry->d_name))
      append(&kept, &entry, sizeof(Entry *));
    at += entry->d_reclen;
  }
  *count = kept.length / sizeof(Entry *);
  if (*count > 0) qsort(kept.bytes, *count, sizeof(Entry *), compare);
  return (Entry **)kept.bytes;
}

Progress on_getdents(Thread *t) {
  static Buffer result;
  struct stat folder;
  SCOPED_FD own = borrow(t, arg(t, 0));
  off_t position = lseek(own, 0, SEEK_CUR);
  t->call.is_free = true;
  if (position < 0 || fstat(own, &folder) || !S_ISDIR(folder.st_mode)) return DONE;
  if (position >= END_POSITION) return respond(t, 0);
  if (is_starting_up()) {
    char path[PATH_MAX];
    name_of(own, path);
    note_path(path, true);
  }
  size_t count, room = (unsigned)arg(t, 2);
  Entry **entries = entries_from(own, position, &count);
  result.length = 0;
  for (size_t i = 0; i < count && result.length + entries[i]->d_reclen <= room; i++) {
    Entry *entry = entries[i];
    /* In an overlay and at a mount point, the entry's own number is not that of its file. */
    struct stat file = {};
    fstatat(own, entry->d_name, &file, AT_SYMLINK_NOFOLLOW);
    entry->d_ino = visible_number(inode_for(&file));
    position = entry->d_off = i + 1 < count ? entries[i + 1]->d_off : END_POSITION;
    append(&result, entry, entry->d_reclen);
  }
  lseek(own, position, SEEK_SET);
  if (count > 0 && result.length == 0) return respond(t, -EINVAL);
  return respond(t,
                 poke(t, arg(t, 1), result.bytes, result.length) ? (long)result.length : -EFAULT);
}
