#include "check.h"
#include <sys/signalfd.h>

static void *sleep_long(void *unused) {
  sleep(900);
  return unused;
}

static int status_after(int signal) {
  int status;
  pid_t child = fork();
  if (child == 0) {
    pthread_create(&(pthread_t){0}, NULL, sleep_long, NULL);
    if (signal == 0) execl("/bin/sh", "sh", "-c", "exit 3", NULL);
    sleep_long(NULL);
  }
  usleep(10000);
  if (signal) SHOW(waitpid(child, &status, WNOHANG));
  kill(child, signal);
  waitpid(child, &status, 0);
  return status;
}

int main(void) {
  SHOW(status_after(SIGTERM));
  SHOW(status_after(SIGKILL));
  SHOW(status_after(0));
  SHOW(wait(NULL));
  SHOW(system("echo a | cat; exit 2"));
  siginfo_t info;
  LATER(_exit(4))
  SHOW(waitid(P_ALL, 0, &info, WEXITED) + info.si_status);

  sigset_t set = {0};
  sigaddset(&set, SIGUSR1);
  sigaddset(&set, SIGSEGV);
  signal(SIGUSR1, ignore);
  signal(SIGSEGV, ignore);
  sigprocmask(SIG_BLOCK, &set, NULL);
  SHOW(counter() > 0);
  SHOW(signal(SIGSEGV, SIG_DFL) == ignore);
  SHOW(sigtimedwait(&set, NULL, MS(10)));
  LATER(syscall(SYS_tkill, getppid(), SIGUSR1))
  SHOW(sigsuspend(&(sigset_t){0}));
  SHOW(raise(SIGUSR1) == 0 && sigwaitinfo(&set, NULL) == SIGUSR1);

  struct signalfd_siginfo record;
  int fd = signalfd(-1, &set, SFD_NONBLOCK);
  LATER(sigqueue(getppid(), SIGUSR1, (union sigval){5}))
  SHOW(await(fd, POLLIN));
  SHOW(read(fd, &record, sizeof record) > 0 && record.ssi_int == 5);
  SHOW(read(fd, &record, sizeof record));
  SHOW(pthread_sigqueue(pthread_self(), SIGUSR1, (union sigval){6}));
  SHOW(read(fd, &record, sizeof record) > 0 && record.ssi_int == 6);
  keep_interrupting(0);
  SHOW(pause());
}
