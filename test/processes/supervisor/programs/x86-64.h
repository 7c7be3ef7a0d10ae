/* The parts of virtual.c that depend on the processor. */
#include <cpuid.h>

static inline int show_processor(void) {
  unsigned model, b, c, d;
  __cpuid(1, model, b, c, d);
  return dprintf(1, "%x %d %d\n", model, !!(c & bit_RDRND), !!__builtin_cpu_supports("avx512f"));
}

/* The counter is only in memory, so every turn has the same registers. */
static inline void count_down(long *left) { __asm__ volatile("1: decq %0; jnz 1b" : "+m"(*left)); }

/* It waits as a spin lock does. */
static inline void swap_until_set(volatile int *flag) {
  while (!__atomic_exchange_n(flag, 0, __ATOMIC_SEQ_CST)) continue;
}
