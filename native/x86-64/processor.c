/* The sources of time and chance that need no system call on x86-64: RDTSC and CPUID. */
#include "../supervisor.h"
#include <asm/prctl.h>
#include <sys/prctl.h>

#define CPUID "\x0f\xa2"
#define RDTSC "\x0f\x31"
#define RDTSCP "\x0f\x01\xf9"
#define TICKS_PER_NS 2

static volatile sig_atomic_t has_traps;

bool trap_counter() { return prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0; }

/* Where the processor cannot trap CPUID, this fails, and the program can find RDRAND. */
void limit_processor(Thread *t, u64 site) {
  inject(t, site, (Request){SYS_arch_prctl, {ARCH_SET_CPUID, 0}});
}

/* Programs use CPUID instead. */
u64 visible_auxiliary(u64, u64 value) { return value; }

bool complete_instruction(Thread *t) {
  char code[3] = {};
  Registers *r = &t->regs;
  peek(t, r->rip, code, sizeof code);
  bool is_rdtscp = memcmp(code, RDTSCP, 3) == 0;
  if (memcmp(code, CPUID, 2) == 0) {
    emulate_cpuid(r);
  } else if (is_rdtscp || memcmp(code, RDTSC, 2) == 0) {
    u64 ticks = TICKS_PER_NS * read_counter();
    r->rax = (uint32_t)ticks;
    r->rdx = ticks >> 32;
    if (is_rdtscp) r->rcx = 0;
  } else {
    return false;
  }
  r->rip += is_rdtscp ? 3 : 2;
  return true;
}

static void set_traps(bool is_on) {
  prctl(PR_SET_TSC, is_on ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
  syscall(SYS_arch_prctl, ARCH_SET_CPUID, !is_on);
  has_traps = is_on;
}

void drop_traps() { set_traps(false); }

/* The instruction runs again without the traps. Any other fault recurs, and ends the supervisor. */
static void on_own_trap(int) { set_traps(false); }

/*
 * The program runs with traps for RDTSC and CPUID. Unless the supervisor has them too, each switch
 * writes two control registers, which in a virtual machine makes it five times as expensive.
 */
void share_traps() {
  if (has_traps) return;
  struct sigaction once = {.sa_handler = on_own_trap, .sa_flags = SA_RESETHAND};
  sigaction(SIGSEGV, &once, nullptr);
  set_traps(true);
}
