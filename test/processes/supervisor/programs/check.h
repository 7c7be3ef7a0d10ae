/* Each program prints what its calls return. No line depends on how fast the host is. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define SHOW(...) show(#__VA_ARGS__, (long)(__VA_ARGS__))
/* For the older calls, which arm64 lacks. There the C library's function makes a newer call. */
#ifdef __x86_64__
#define OLDER(name, ...) syscall(SYS_##name, __VA_ARGS__)
#else
#define OLDER(name, ...) name(__VA_ARGS__)
#endif
#define MS(count) (&(struct timespec){(count) / 1000, (count) % 1000 * 1000000L})
/* Runs the statement in a child process after 20 ms. */
#define LATER(...)                                                                                 \
  if (fork() == 0) {                                                                               \
    usleep(20000);                                                                                 \
    __VA_ARGS__;                                                                                   \
    _exit(0);                                                                                      \
  }

static inline void show(const char *call, long result) {
  dprintf(1, "%s = %ld %s\n", call, result, result == -1 ? strerror(errno) : "");
}

static inline long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* The processor's time counter. */
static inline unsigned long long counter(void) {
#ifdef __x86_64__
  return __builtin_ia32_rdtsc();
#else
  unsigned long long ticks;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
#endif
}

static inline void ignore(int signal) { (void)signal; }

/* Until `alarm(0)`, a signal interrupts each call that waits. */
static inline void keep_interrupting(int flags) {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore, .sa_flags = flags}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 5000}, {0, 5000}}, NULL);
}

static inline int await(int fd, short events) {
  struct pollfd one = {fd, events, 0};
  poll(&one, 1, -1);
  return one.revents;
}
