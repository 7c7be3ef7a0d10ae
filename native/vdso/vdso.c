/* Replaces the kernel's vDSO, so that static programs too read the virtual clock without a stop. */
#include "../page.h"
#include <asm/unistd.h>
#include <sys/time.h>

static int read_clock(int clock, struct timespec *out) {
  volatile Page *page = (Page *)PAGE_ADDRESS;
  /* NOLINTNEXTLINE(clang-analyzer-core.FixedAddressDereference): the supervisor maps it there. */
  page->now += page->read_cost;
  if (is_cpu_clock(clock) || page->now >= page->slice_end)
    return (int)raw_call(__NR_clock_gettime, clock, (long)out);
  Nanos time = page->now + (is_wall_clock(clock) ? page->wall_offset : UPTIME);
  *out = (struct timespec){time / SECOND, time % SECOND};
  return 0;
}

int VDSO(clock_gettime)(int clock, struct timespec *out) { return read_clock(clock, out); }

int VDSO(gettimeofday)(struct timeval *out, struct timezone *zone) {
  struct timespec time = {};
  read_clock(CLOCK_REALTIME, &time);
  if (out) *out = (struct timeval){time.tv_sec, time.tv_nsec / US};
  if (zone) *zone = (struct timezone){};
  return 0;
}

time_t VDSO(time)(time_t *out) {
  struct timespec time = {};
  read_clock(CLOCK_REALTIME, &time);
  if (out) *out = time.tv_sec;
  return time.tv_sec;
}

int VDSO(getcpu)(unsigned *cpu, unsigned *node) {
  if (cpu) *cpu = 0;
  if (node) *node = 0;
  return 0;
}
