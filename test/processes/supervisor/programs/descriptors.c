#include "check.h"
#include <sys/sendfile.h>

static char sent[1 << 20], received[sizeof sent];

static void waits(int expected) {
  int ends[2], epoll = epoll_create1(0), ms = expected ? 900000 : 10;
  struct epoll_event event = {.events = EPOLLIN};
  fd_set set = {0};
  pipe(ends);
  epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event);
  if (expected > 0) LATER(write(ends[1], "x", 1))
  if (expected < 0) keep_interrupting(SA_RESTART);
  struct pollfd fds[] = {{ends[0], POLLIN, 9}, {-1, POLLIN, 9}};
  SHOW(poll(fds, 2, ms));
  SHOW(fds[0].revents + fds[1].revents);
  SHOW(ppoll(fds, 2, MS(ms), &(sigset_t){0}));
  SHOW(epoll_wait(epoll, &event, 1, ms));
  SHOW(epoll_pwait(epoll, &event, 1, ms, &(sigset_t){0}));
  SHOW(syscall(SYS_epoll_pwait2, epoll, &event, 1, MS(ms), NULL, 8));
  FD_SET(ends[0], &set);
  struct timeval left = {ms / 1000, ms % 1000 * 1000L};
  SHOW(OLDER(select, ends[0] + 1, &set, NULL, NULL, &left));
  SHOW(FD_ISSET(ends[0], &set) + 2 * (left.tv_sec + left.tv_usec > 0));
  SHOW(pselect(ends[0] + 1, &set, NULL, NULL, MS(ms), NULL));
  alarm(0);
}

static void expect_all(int fd) {
  int status;
  SHOW(recv(fd, received, sizeof received, MSG_WAITALL));
  SHOW(memcmp(sent, received, sizeof sent));
  SHOW(wait(&status) > 0 && status == 0);
}

static void transfers(void) {
  int ends[2], file = fileno(tmpfile());
  for (size_t i = 0; i < sizeof sent; i++) sent[i] = (char)(i % 251);
  write(file, sent, sizeof sent);
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  struct iovec parts[] = {{sent, 300000}, {NULL, 0}, {sent + 300000, sizeof sent - 300000}};
  struct msghdr message = {.msg_iov = parts, .msg_iovlen = 3};
  LATER(_exit(write(ends[1], sent, sizeof sent) != sizeof sent))
  expect_all(ends[0]);
  LATER(_exit(writev(ends[1], parts, 3) != sizeof sent))
  expect_all(ends[0]);
  LATER(_exit(sendmsg(ends[1], &message, 0) != sizeof sent))
  expect_all(ends[0]);
  LATER(_exit(sendfile(ends[1], file, &(off_t){0}, sizeof sent) != sizeof sent))
  expect_all(ends[0]);
  SHOW(recvmsg(ends[0], &message, MSG_DONTWAIT));
  SHOW(splice(ends[0], NULL, file, NULL, 1, 0));
  keep_interrupting(0);
  SHOW(readv(ends[0], parts, 1));
  SHOW(send(ends[0], sent, sizeof sent, 0) > 0);
  keep_interrupting(SA_RESTART);
  LATER(write(ends[1], "ab", 2))
  SHOW(read(ends[0], received, 9));
  alarm(0);
  wait(NULL);
  setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 9000}, sizeof(struct timeval));
  SHOW(read(ends[0], received, 1));
  SHOW(read(999, received, 1));
  SHOW(await(999, POLLIN));
}

int main(void) {
  transfers();
  for (int expected = -1; expected <= 1; expected++) waits(expected);
}
