/*
 * The sources of time and chance that need no system call on arm64: the time counter, RNDR, and the
 * keys that sign pointers. Only the counter can be trapped, so a program is not told of the others.
 */
#include "../supervisor.h"
#include <sys/auxv.h>
#include <sys/prctl.h>

/* The features of a Neoverse N1, which Apple's processors have too. */
#define FEATURES                                                                                   \
  (HWCAP_FP | HWCAP_ASIMD | HWCAP_AES | HWCAP_PMULL | HWCAP_SHA1 | HWCAP_SHA2 | HWCAP_CRC32 |      \
   HWCAP_ATOMICS | HWCAP_FPHP | HWCAP_ASIMDHP | HWCAP_ASIMDRDM | HWCAP_LRCPC | HWCAP_ASIMDDP)
/* Older headers lack the names of the entries for further features. */
#define THIRD_FEATURES 29
#define FOURTH_FEATURES 30
#define ADDRESS_KEYS (PR_PAC_APIAKEY | PR_PAC_APIBKEY | PR_PAC_APDAKEY | PR_PAC_APDBKEY)
#define SET_ENABLED_KEYS 60

/* MRS, without its target register. */
#define READ_FREQUENCY 0xd53be000
#define READ_COUNTER 0xd53be040
#define READ_COUNTER_IN_ORDER 0xd53be0c0
#define ZERO_REGISTER 31

/* Here execve removes the trap, so `limit_processor` sets it. */
bool trap_counter() { return true; }

void limit_processor(Thread *t, u64 site) {
  /* This fails before Linux 6.12, and src/processes/virtual warns of that. */
  inject(t, site, (Request){SYS_prctl, {PR_SET_TSC, PR_TSC_SIGSEGV}});
  /* Random keys would make signed pointers differ in each run, and be invalid in a snapshot. */
  if (!(getauxval(AT_HWCAP) & HWCAP_PACA)) return;
  long result = inject(t, site, (Request){SYS_prctl, {SET_ENABLED_KEYS, ADDRESS_KEYS, 0}});
  errno = (int)-result;
  if (result < 0) fail("turn off pointer authentication, which needs Linux 5.13");
}

/* A feature that the host lacks stays off. */
u64 visible_auxiliary(u64 type, u64 value) {
  if (type == AT_HWCAP) return value & FEATURES;
  return type == AT_HWCAP2 || type == THIRD_FEATURES || type == FOURTH_FEATURES ? 0 : value;
}

/* The counter has one tick for each nanosecond. */
bool complete_instruction(Thread *t) {
  uint32_t code = 0;
  peek(t, t->regs.pc, &code, sizeof code);
  unsigned target = code & 31, kind = code - target;
  if (kind != READ_FREQUENCY && kind != READ_COUNTER && kind != READ_COUNTER_IN_ORDER) return false;
  u64 value = kind == READ_FREQUENCY ? SECOND : read_counter();
  if (target != ZERO_REGISTER) t->regs.x[target] = value;
  skip_instruction(&t->regs);
  return true;
}

/* A switch to a program with the trap costs little here, so the supervisor has none. */
void share_traps() {}

void drop_traps() {}
