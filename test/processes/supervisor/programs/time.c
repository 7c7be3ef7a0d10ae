#include "check.h"
#include <sys/timerfd.h>

static void clocks(void) {
  struct timespec at, left;
  struct timeval day;
  SHOW(syscall(SYS_clock_gettime, CLOCK_REALTIME, &at));
  SHOW(syscall(SYS_clock_gettime, CLOCK_REALTIME, 1));
  SHOW(syscall(SYS_clock_getres, CLOCK_MONOTONIC, &left));
  SHOW(syscall(SYS_gettimeofday, &day, NULL) == 0 && labs(day.tv_sec - at.tv_sec) < 600);
  SHOW(labs(OLDER(time, NULL) - time(NULL)) < 600);
  long start = now_ms();
  SHOW(syscall(SYS_nanosleep, MS(30), NULL) == 0 && now_ms() - start >= 30);
  SHOW(nanosleep(&(struct timespec){0, -1}, NULL));
  SHOW(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &at, NULL));
  SHOW(sched_yield());
  while (now_ms() < start + 50) continue;
  keep_interrupting(SA_RESTART);
  SHOW(nanosleep(MS(900000), &left));
  SHOW(left.tv_sec > 300 && left.tv_sec <= 900);
  struct itimerval timer;
  SHOW(getitimer(ITIMER_REAL, &timer) + timer.it_interval.tv_usec);
  alarm(900);
  SHOW(alarm(0) > 300);
}

static void timers(void) {
  uint64_t count;
  struct itimerspec setting = {*MS(10), *MS(10)};
  int fd = timerfd_create(CLOCK_MONOTONIC, 0), copy = dup(fd);
  SHOW(timerfd_settime(fd, 0, &setting, NULL));
  SHOW(read(copy, &count, 8));
  usleep(50000);
  SHOW(read(fd, &count, 8) == 8 && count >= 4);
  SHOW(timerfd_gettime(fd, &setting) + setting.it_interval.tv_nsec);
  SHOW(await(fd, POLLIN));
  SHOW(timerfd_settime(fd, 0, &(struct itimerspec){0}, NULL));
  SHOW(poll(&(struct pollfd){fd, POLLIN, 0}, 1, 20));
  close(fd);
  close(copy);
  SHOW(read(timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK), &count, 8));

  timer_t timer;
  siginfo_t info;
  sigset_t set = {0};
  sigaddset(&set, SIGUSR1);
  sigprocmask(SIG_BLOCK, &set, NULL);
  struct sigevent event = {.sigev_signo = SIGUSR1, .sigev_value = {7}};
  SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer));
  SHOW(timer_settime(timer, 0, &(struct itimerspec){.it_value = *MS(10)}, NULL));
  SHOW(sigwaitinfo(&set, &info) == SIGUSR1 && info.si_int == 7 && info.si_code == SI_TIMER);
  SHOW(timer_gettime(timer, &setting) + setting.it_value.tv_nsec);
  SHOW(timer_delete(timer));
}

int main(void) {
  clocks();
  timers();
}
