#include "check.h"
#include <linux/futex.h>
#include <semaphore.h>
#include <sys/mman.h>

static int first, second;
static volatile int flag;
static pthread_t main_thread;

static void *wait_on_first(void *unused) {
  SHOW(syscall(SYS_futex, &first, FUTEX_WAIT_PRIVATE, 0, NULL));
  usleep(3000);
  flag = 1;
  return unused;
}

static void *outlive_main(void *unused) {
  SHOW(pthread_join(main_thread, NULL));
  return unused;
}

int main(void) {
  SHOW(syscall(SYS_futex, &first, FUTEX_WAIT, 1, NULL));
  SHOW(syscall(SYS_futex, &first, FUTEX_WAIT, 0, MS(10)));
  SHOW(syscall(SYS_futex, &first, FUTEX_WAIT_BITSET, 0, MS(1), NULL, 1));
  SHOW(syscall(SYS_futex, &first, FUTEX_WAKE_BITSET, 1, NULL, NULL, 1));
  SHOW(syscall(SYS_futex, &first, FUTEX_CMP_REQUEUE, 0, 1, &second, 5));
  keep_interrupting(0);
  SHOW(syscall(SYS_futex, &first, FUTEX_WAIT, 0, NULL));
  alarm(0);

  pthread_t thread;
  pthread_create(&thread, NULL, wait_on_first, NULL);
  while (syscall(SYS_futex, &first, FUTEX_CMP_REQUEUE_PRIVATE, 0, 1, &second, 0) == 0) usleep(100);
  SHOW(syscall(SYS_futex, &first, FUTEX_WAKE_PRIVATE, 1));
  syscall(SYS_futex, &second, FUTEX_WAKE_PRIVATE, 1);
  while (!flag) continue;
  SHOW(pthread_join(thread, NULL));

  /* The child has the semaphore at another address. */
  sem_t *shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  sem_init(shared, 1, 0);
  keep_interrupting(SA_RESTART);
  LATER(sem_post(mremap(shared, 0, 4096, MREMAP_MAYMOVE)))
  SHOW(sem_wait(shared));
  alarm(0);

  main_thread = pthread_self();
  pthread_create(&thread, NULL, outlive_main, NULL);
  syscall(SYS_exit, 0);
}
