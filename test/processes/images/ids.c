/* Changes its ids and the owners of files in its directory, and prints each result. Run it as root.
 */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static void show(const char *step, int result) {
  int error = result < 0 ? errno : 0;
  uid_t users[3];
  gid_t groups[3];
  struct stat file = {0};
  getresuid(users, users + 1, users + 2);
  getresgid(groups, groups + 1, groups + 2);
  stat("file", &file);
  printf("%s: errno %d, users %u %u %u, groups %u %u %u, file %u:%u\n", step, error, users[0],
         users[1], users[2], groups[0], groups[1], groups[2], file.st_uid, file.st_gid);
  fflush(stdout);
}

#define STEP(call) show(#call, call)

static void *idle(void *unused) {
  sleep(1000);
  return unused;
}

int main(void) {
  pthread_t thread;
  int pair[2];
  struct ucred peer;
  /* The C library changes the ids of each thread. */
  pthread_create(&thread, NULL, idle, NULL);
  STEP(setegid(70000));
  STEP(seteuid(999));
  STEP(open("file", O_CREAT | O_WRONLY, 0400));
  STEP(chown("file", 5, -1));
  STEP(seteuid(0));
  STEP(chown("file", -1, 6));
  STEP(chown("missing", 1, 1));
  STEP(setgroups(1, (gid_t[]){7}));
  STEP(setgid(8));
  STEP(setreuid(-1, 3));
  STEP(setreuid(3, 0));
  STEP(setuid(999));
  STEP(setuid(0));
  STEP(setgroups(0, NULL));
  STEP(lchown("file", 999, 7));
  STEP(fchownat(AT_FDCWD, "file", -1, 9, 0));
  if (fork() == 0) {
    socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
    getsockopt(pair[0], SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer});
    printf("child: %u, peer %u:%u, %d other group\n", getuid(), peer.uid, peer.gid,
           getgroups(0, NULL));
    exit(0);
  }
  wait(NULL);
  return 0;
}
