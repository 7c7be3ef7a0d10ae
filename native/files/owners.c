/*
 * The owners of files on a machine with emulated ids. One real user owns all of them, so the owner
 * that programs see is an extended attribute. It has umoci's format, which is a Protocol Buffers
 * message with the user as field 1 and the group as field 2. A file without it belongs to root.
 */
#include "files.h"
#include <sys/xattr.h>

#define ATTRIBUTE "user.rootlesscontainers"
#define MOST_BYTES 12
#define FIELD(number) ((number) << 3)

/* Linux allows the attribute only on these. */
bool can_have_owner(mode_t mode) { return S_ISREG(mode) || S_ISDIR(mode); }

static Owner read_owner(const char *path) {
  unsigned char bytes[MOST_BYTES];
  Owner owner = {};
  long length = getxattr(path, ATTRIBUTE, bytes, sizeof bytes);
  for (long at = 0; at < length;) {
    unsigned *id = bytes[at++] == FIELD(1) ? &owner.user : &owner.group;
    u64 value = 0;
    for (int shift = 0, goes_on = 1; goes_on && at < length && shift < 64; shift += 7) {
      goes_on = bytes[at] >> 7;
      value |= (u64)(bytes[at++] & 0x7f) << shift;
    }
    *id = (unsigned)value == UNCHANGED_ID ? 0 : (unsigned)value;
  }
  return owner;
}

static bool write_owner(const char *path, Owner owner) {
  unsigned char bytes[MOST_BYTES];
  size_t length = 0;
  for (int number = 1; number <= 2; number++) {
    unsigned id = number == 1 ? owner.user : owner.group;
    for (bytes[length++] = FIELD(number); id >= 0x80; id >>= 7) bytes[length++] = id | 0x80;
    bytes[length++] = id;
  }
  return setxattr(path, ATTRIBUTE, bytes, length, 0) == 0;
}

/* The calls for attributes take no descriptor that only identifies a file. */
static const char *path_of(int own) {
  static char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", own);
  return link;
}

/* Like fstat, with the owner that programs see. */
int stat_with_owner(int own, struct stat *file) {
  if (fstat(own, file)) return -1;
  if (!has_emulated_ids) return 0;
  Owner owner = can_have_owner(file->st_mode) ? read_owner(path_of(own)) : (Owner){};
  file->st_uid = owner.user;
  file->st_gid = owner.group;
  return 0;
}

/* Like fchown. With emulated ids, a file that can have no owner stays as it is. */
bool set_owner(int own, Owner owner) {
  struct stat file;
  if (stat_with_owner(own, &file)) return false;
  if (file.st_uid == owner.user && file.st_gid == owner.group) return true;
  if (!has_emulated_ids) return fchownat(own, "", owner.user, owner.group, AT_EMPTY_PATH) == 0;
  return !can_have_owner(file.st_mode) || write_owner(path_of(own), owner);
}

/* Gives a new file to the thread that has created it. */
void own_new_file(const Thread *t, int own) {
  if (has_emulated_ids) set_owner(own, owner_of_thread(t));
}

/* Takes the place of the calls of the chown family. Returns their result. */
long change_owner(const Thread *t, int own, Owner wanted) {
  struct stat file;
  if (stat_with_owner(own, &file)) return -ENOENT;
  Owner caller = owner_of_thread(t);
  Owner before = can_have_owner(file.st_mode) ? (Owner){file.st_uid, file.st_gid} : caller;
  if (wanted.user == UNCHANGED_ID) wanted.user = before.user;
  if (wanted.group == UNCHANGED_ID) wanted.group = before.group;
  bool keeps_user = before.user == caller.user && wanted.user == caller.user;
  bool may_set_group = wanted.group == before.group || is_in_group(t, wanted.group);
  if (caller.user != 0 && !(keeps_user && may_set_group)) return -EPERM;
  return set_owner(own, wanted) ? 0 : -errno;
}

/* `supervisor --owners` reads records `USER GROUP PATH`, each ended by NUL. Returns its exit code.
 */
int store_owners() {
  char *record = nullptr;
  int code = 0;
  for (size_t room = 0; code == 0 && getdelim(&record, &room, 0, stdin) > 0;) {
    struct stat file;
    char *path;
    Owner owner = {.user = strtoul(record, &path, 10)};
    owner.group = strtoul(path, &path, 10);
    if (!*path) continue;
    path++;
    if (lstat(path, &file) || !can_have_owner(file.st_mode)) continue;
    /* An ordinary user needs the permission to write. */
    if (chmod(path, file.st_mode | S_IWUSR) || !write_owner(path, owner) ||
        chmod(path, file.st_mode)) {
      perror(path);
      code = 1;
    }
  }
  free(record);
  return code;
}
