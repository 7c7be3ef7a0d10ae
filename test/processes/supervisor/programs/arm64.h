/* The parts of virtual.c that depend on the processor. Both loops use an exclusive store. */
#include <sys/auxv.h>

/* The features that must be hidden, whether a pointer stays unsigned, and the counter's rate. */
static inline int show_processor(void) {
  unsigned long pointer, rate;
  /* The hint signs x30, if the processor can and its keys are on. */
  __asm__ volatile("mov x30, 4096; hint 25; mov %0, x30" : "=r"(pointer) : : "x30");
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(rate));
  unsigned long hidden = getauxval(AT_HWCAP) & (HWCAP_CPUID | HWCAP_SVE | HWCAP_PACA);
  return dprintf(1, "%lx %lx %d %lu\n", hidden, getauxval(AT_HWCAP2), pointer == 4096, rate);
}

/* While the store fails, as it does after each single step, every turn has the same registers. */
static inline void count_down(long *left) {
  __asm__ volatile("1: ldxr x9, %0; sub x9, x9, 1; stxr w10, x9, %0; cbnz w10, 1b; cbnz x9, 1b"
                   : "+Q"(*left)
                   :
                   : "x9", "x10");
}

/* It waits as a spin lock does. */
static inline void swap_until_set(volatile int *flag) {
  __asm__ volatile("1: ldaxr w9, %0; stlxr w10, wzr, %0; cbnz w10, 1b; cbz w9, 1b"
                   : "+Q"(*flag)
                   :
                   : "x9", "x10");
}
