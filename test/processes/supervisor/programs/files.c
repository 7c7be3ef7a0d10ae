#include "check.h"
#include <dirent.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/statfs.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

static void attributes(void) {
  struct stat a, b;
  struct statx x;
  struct statfs disk;
  int fd = (int)OLDER(open, "a", O_CREAT | O_RDWR, 0600);
  SHOW(write(fd, "abc", 3));
  SHOW(fsync(fd));
  SHOW(syscall(SYS_syncfs, fd));
  SHOW(syscall(SYS_sync));
  SHOW(pread(fd, NULL, 0, 0));
  SHOW(syscall(SYS_preadv, fd, NULL, 0, 0, 0));
  SHOW(syscall(SYS_fstat, fd, &a) == 0 && labs(a.st_mtime - time(NULL)) < 600);
  SHOW(rename("a", "b") || renameat(AT_FDCWD, "b", AT_FDCWD, "c"));
  SHOW(renameat2(AT_FDCWD, "c", AT_FDCWD, "d", RENAME_NOREPLACE));
  SHOW(OLDER(stat, "a", &b));
  SHOW(OLDER(lstat, "d", &b) == 0 && b.st_ino == a.st_ino && b.st_size == 3);
  SHOW(stat(".", &b) == 0 && b.st_ino != a.st_ino);
  futimens(fd, (struct timespec[]){{5, 0}, {7, 0}});
  SHOW(statx(AT_FDCWD, "d", 0, STATX_ALL, &x) == 0 && x.stx_ino == a.st_ino);
  SHOW(x.stx_mtime.tv_sec);
  SHOW(statfs(".", &disk) == 0 && fstatfs(fd, &disk) == 0 && disk.f_bavail > 0);

  int other = open("d", O_RDWR);
  struct flock lock = {.l_type = F_WRLCK};
  SHOW(flock(fd, LOCK_EX) || fcntl(fd, F_OFD_SETLKW, &lock));
  SHOW(flock(other, LOCK_EX | LOCK_NB));
  LATER(flock(fd, LOCK_UN); usleep(20000))
  close(fd);
  SHOW(flock(other, LOCK_EX));
  SHOW(fcntl(other, F_SETLKW, &lock));
  SHOW(unlink("d"));
}

/* More entries than one call returns, and each is removed while they are listed. */
static void directory(void) {
  char name[256];
  int count = 0;
  mkdir("many", 0700);
  for (int i = 0; i < 400; i++) {
    snprintf(name, sizeof name, "many/%0200d", i);
    close(creat(name, 0600));
  }
  DIR *many = opendir("many");
  for (struct dirent *one; (one = readdir(many)); count++) unlinkat(dirfd(many), one->d_name, 0);
  SHOW(count);
  SHOW(rmdir("many"));
}

static void host(void) {
  long a, b;
  unsigned cpu;
  cpu_set_t cpus;
  struct sysinfo info;
  struct utsname names;
  SHOW(getrandom(&a, sizeof a, 0));
  SHOW(read(open("/dev/urandom", O_RDONLY), &b, sizeof b) == sizeof b && a != b);
  SHOW(sched_getaffinity(0, sizeof cpus, &cpus));
  SHOW(syscall(SYS_getcpu, &cpu, NULL, NULL) == 0 && CPU_ISSET(cpu, &cpus));
  SHOW(getrusage(RUSAGE_SELF, &(struct rusage){0}));
  SHOW(times(&(struct tms){0}) > 0);
  SHOW(sysinfo(&info) == 0 && info.totalram > info.freeram);
  show(uname(&names) == 0 ? names.machine : "uname", 0);
  SHOW(read(open("/proc/self/exe", O_RDONLY), &a, sizeof a) > 0 && memcmp(&a, "\177ELF", 4) == 0);
}

int main(void) {
  attributes();
  directory();
  host();
}
