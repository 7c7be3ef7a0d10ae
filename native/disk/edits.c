/* Changes files for the simulation, so that they are what a power loss or a failed sync has left.
 */
#include "disk.h"
#include <ftw.h>

#define OPEN_FOLDERS 16

static int remove_one(const char *path, const struct stat *, int, struct FTW *) {
  return remove(path);
}

/* `source` is the text of a symbolic link. */
static bool create(const FileCall *call, const char *path, const char *source) {
  /* The simulation knows no sockets and FIFOs, and one may have taken the name. */
  unlink(path);
  if (S_ISLNK(call->mode)) return symlink(source, path) == 0;
  if (S_ISDIR(call->mode) ? mkdir(path, 0) : mknod(path, S_IFREG, 0)) return false;
  SCOPED_FD own = open(path, O_PATH | O_NOFOLLOW);
  /* A user namespace cannot name other users. */
  if (!set_owner(own, (Owner){call->user, call->group}) && errno != EINVAL) return false;
  return chmod(path, call->mode & ALLPERMS) == 0;
}

static bool edit_content(const FileCall *call, const char *path, const char *data) {
  static const char zeros[PIECE_BYTES];
  struct stat before;
  SCOPED_FD fd = open(path, O_WRONLY | O_NOFOLLOW);
  if (fstat(fd, &before) || (call->kind == D_RESIZE && ftruncate(fd, call->position))) return false;
  for (off_t done = 0; done < call->length; done += PIECE_BYTES) {
    long length = LEAST(call->length - done, PIECE_BYTES);
    const char *from = call->kind == D_ZERO ? zeros : data + done;
    if (pwrite(fd, from, length, call->position + done) != length) return false;
  }
  update_shadow(fd, call->position, call->position + call->length);
  return futimens(fd, (struct timespec[]){before.st_atim, before.st_mtim}) == 0;
}

static bool set_attributes(const FileCall *call, const char *path) {
  struct timespec times[] = {{0, UTIME_OMIT}, {call->position / SECOND, call->position % SECOND}};
  SCOPED_FD own = open(path, O_PATH | O_NOFOLLOW);
  FileCall now = file_call(D_ATTRIBUTES, own);
  /* A folder of the host may refuse any change, even one to what it has. */
  if (!set_owner(own, (Owner){call->user, call->group})) return false;
  if (now.mode != call->mode && chmod(path, call->mode & ALLPERMS)) return false;
  return call->position < 0 || utimensat(AT_FDCWD, path, times, 0) == 0;
}

static bool report_content(const char *path) {
  SCOPED_FD own = open(path, O_PATH | O_NOFOLLOW);
  FileCall call = file_call(D_READ, own);
  if (S_ISREG(call.mode)) report_bytes(M_NEW, own, 0, call.size);
  return true;
}

static bool edit(const FileCall *call, const char *path, const char *source) {
  switch (call->kind) {
  case D_CREATE: return create(call, path, source);
  case D_LINK: return link(source, path) == 0;
  case D_RENAME: return rename(source, path) == 0;
  case D_REMOVE: return nftw(path, remove_one, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS) == 0;
  case D_ATTRIBUTES: return set_attributes(call, path);
  case D_READ: return report_content(path);
  default: return edit_content(call, path, source + strlen(source) + 1);
  }
}

/* The data of a D_WRITE follows the two texts. */
void edit_file(const char *bytes) {
  FileCall call;
  memcpy(&call, bytes, sizeof call);
  const char *path = bytes + sizeof call;
  if (!edit(&call, path, path + strlen(path) + 1)) fail(path);
}
