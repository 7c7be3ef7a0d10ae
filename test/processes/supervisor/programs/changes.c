/* Which times each change of a file moves. */
#include "check.h"
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/xattr.h>
#include <utime.h>

static bool is_later(struct timespec a, struct timespec b) {
  return a.tv_sec > b.tv_sec || (a.tv_sec == b.tv_sec && a.tv_nsec > b.tv_nsec);
}

static struct stat before;

/* The pause is longer than a tick of the kernel's clock. */
static void look(const char *path) {
  lstat(path, &before);
  usleep(12000);
}

static void compare(const char *path, const char *call, long result) {
  struct stat now;
  lstat(path, &now);
  dprintf(1, "%s: %s, modified %d, changed %d\n", call, result < 0 ? "fails" : "works",
          is_later(now.st_mtim, before.st_mtim), is_later(now.st_ctim, before.st_ctim));
}

#define MOVES(path, name, ...)                                                                     \
  (look(path), compare(path, #name " " #__VA_ARGS__, syscall(SYS_##name, __VA_ARGS__)))
#define OLDER_MOVES(path, name, ...)                                                               \
  (look(path), compare(path, #name " " #__VA_ARGS__, OLDER(name, __VA_ARGS__)))

static void content(int fd) {
  struct iovec piece = {"a", 1};
  MOVES("f", write, fd, "abc", 3L);
  MOVES("f", write, fd, "", 0L);
  MOVES("f", write, open("f", O_RDONLY), "a", 1L);
  MOVES("f", pwrite64, fd, "a", 1L, 0L);
  MOVES("f", pwritev, fd, &piece, 1L, 0L, 0L);
  MOVES("f", pwritev2, fd, &piece, 1L, 0L, 0L, 0L);
  MOVES("f", ftruncate, fd, 1L);
  MOVES("f", truncate, "f", 2L);
  MOVES("f", copy_file_range, fd, &(long){0}, fd, &(long){5}, 1L, 0L);
  OLDER_MOVES("f", open, "f", O_CREAT | O_WRONLY, 0600);
  OLDER_MOVES("f", creat, "f", 0600);
  MOVES("f", fallocate, fd, 0, 0L, 9L);
  MOVES("f", fdatasync, fd);
  char *mapped = mmap(NULL, 9, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  look("f");
  *mapped = 1;
  compare("f", "a mapping", msync(mapped, 9, MS_SYNC));
}

static void attributes(int fd) {
  OLDER_MOVES("f", chmod, "f", 0640);
  MOVES("f", fchmod, fd, 0600);
  MOVES("f", fchmodat, AT_FDCWD, "f", 0640);
  OLDER_MOVES("f", chown, "f", -1, getgid());
  OLDER_MOVES("f", lchown, "f", -1, getgid());
  MOVES("f", fchown, fd, -1, getgid());
  MOVES("f", fchownat, AT_FDCWD, "f", -1, getgid(), 0);
  MOVES("f", setxattr, "f", "user.a", "1", 1L, 0L);
  MOVES("f", lsetxattr, "f", "user.b", "1", 1L, 0L);
  MOVES("f", fsetxattr, fd, "user.c", "1", 1L, 0L);
  MOVES("f", removexattr, "f", "user.a");
  MOVES("f", lremovexattr, "f", "user.b");
  MOVES("f", fremovexattr, fd, "user.c");
  OLDER_MOVES("f", utime, "f", NULL);
  OLDER_MOVES("f", utimes, "f", NULL);
  OLDER_MOVES("f", futimesat, AT_FDCWD, "f", NULL);
  MOVES("f", utimensat, fd, NULL, NULL, 0);
  MOVES("f", utimensat, AT_FDCWD, "f", (struct timespec[]){{1, 0}, {0, UTIME_OMIT}}, 0);
  MOVES("f", faccessat, AT_FDCWD, "f", R_OK);
  MOVES("f", faccessat2, AT_FDCWD, "f", R_OK, 0);
  utimensat(AT_FDCWD, ".", (struct timespec[]){{5, 6}, {7, 8}}, 0);
  look(".");
  SHOW(before.st_atime * 100 + before.st_mtime * 10 + before.st_mtim.tv_nsec);
}

static void entries(void) {
  OLDER_MOVES(".", mkdir, "a", 0700);
  OLDER_MOVES(".", mkdir, "a", 0700);
  MOVES("a", mkdirat, open("a", O_PATH), "b/", 0700);
  OLDER_MOVES(".", mknod, "c", S_IFIFO | 0600, 0);
  MOVES(".", mknodat, AT_FDCWD, "d", S_IFIFO | 0600, 0);
  OLDER_MOVES(".", symlink, "f", "e");
  MOVES(".", symlinkat, "f", AT_FDCWD, "g");
  OLDER_MOVES("f", link, "f", "h");
  MOVES(".", linkat, AT_FDCWD, "f", AT_FDCWD, "i", 0);
  OLDER_MOVES(".", rename, "h", "a/h");
  MOVES("a", renameat, AT_FDCWD, "e", AT_FDCWD, "a/e");
  OLDER_MOVES("f", unlink, "i");
  OLDER_MOVES("a", rmdir, "a/b");
  MOVES(".", bind, socket(AF_UNIX, SOCK_STREAM, 0), &(struct sockaddr){AF_UNIX, "k"}, 16L);
  MOVES(".", openat2, AT_FDCWD, "j", (long[]){O_CREAT | O_WRONLY, 0600, 0}, 24L);
  look(".");
  close(creat("new", 0600));
  compare("new", "a new file", 0);
  int watcher = inotify_init();
  inotify_add_watch(watcher, "new", IN_DELETE_SELF);
  unlink("new");
  SHOW(await(watcher, POLLIN));
}

int main(void) {
  char folder[] = "changes-XXXXXX";
  SHOW(chdir(mkdtemp(folder)));
  int fd = open("f", O_CREAT | O_RDWR, 0600);
  content(fd);
  attributes(fd);
  entries();
  SHOW(fsync(99));
}
