/* What has no counterpart on the real kernel. The last argument selects the case. */
#include "check.h"
#ifdef __x86_64__
#include "x86-64.h"
#else
#include "arm64.h"
#endif
#include <sys/random.h>
#include <sys/sem.h>

static volatile int flag;

static void *race(void *name) {
  for (int i = 0; i < 30; i++) {
    write(1, name, 1);
    sched_yield();
  }
  sleep(1);
  flag = 1;
  return NULL;
}

int main(int count, char **words) {
  const char *name = words[count - 1];
  long value = 0;
  if (strcmp(name, "refuse") == 0) {
    /* The kernel would only compare this process with itself. */
    SHOW(syscall(SYS_kcmp, getpid(), getpid(), 1, 0, 0));
    SHOW(syscall(400));
    SHOW(syscall(SYS_clone3, NULL, 0));
    return 0;
  }
  if (strcmp(name, "processor") == 0) return show_processor() < 0;
  if (strcmp(name, "compute") == 0) {
    static long left;
    left = strtol(words[1], NULL, 10);
    unsigned long long before = counter();
    count_down(&left);
    return dprintf(1, "%llu\n", counter() - before) < 0;
  }
  if (strcmp(name, "block") == 0)
    semop(semget(IPC_PRIVATE, 1, 0600), &(struct sembuf){0, -1, 0}, 1);
  pthread_create(&(pthread_t){0}, NULL, race, "a");
  if (strcmp(name, "count") == 0)
    while (!flag) value++;
  if (strcmp(name, "swap") == 0) swap_until_set(&flag);
  race("b");
  getrandom(&value, sizeof value, value < 0);
  sleep(3600);
  dprintf(1, " %ld %p %llu\n%ld\n", value, &value, counter(), time(NULL));
}
