/*
 * Keeps the running thread on the supervisor's core. Only one of them runs at a time, and a switch
 * within a core is several times cheaper. This affects only the wall time.
 */
#include "supervisor.h"
#include <asm/prctl.h>
#include <sched.h>
#include <sys/prctl.h>

#define KEPT_FOR (50 * MS)

static cpu_set_t allowed;
static int core = -1;
static Nanos chosen_at;
static volatile sig_atomic_t has_traps;

static void set_traps(bool is_on) {
  prctl(PR_SET_TSC, is_on ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
  syscall(SYS_arch_prctl, ARCH_SET_CPUID, !is_on);
  has_traps = is_on;
}

/* Call it in a child that runs a program of the host, which would inherit the traps and crash. */
void drop_traps(void) { set_traps(false); }

/* The instruction runs again without the traps. Any other fault recurs, and ends the supervisor. */
static void on_own_trap(int signal) {
  (void)signal;
  set_traps(false);
}

/*
 * The program runs with traps for RDTSC and CPUID. Unless the supervisor has them too, each switch
 * writes two control registers, which in a virtual machine makes it five times as expensive.
 */
static void share_traps(void) {
  struct sigaction once = {.sa_handler = on_own_trap, .sa_flags = SA_RESETHAND};
  sigaction(SIGSEGV, &once, NULL);
  set_traps(true);
}

static Nanos real_time(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  return now.tv_sec * SECOND + now.tv_nsec;
}

static void pin(pid_t tid) {
  cpu_set_t one = {0};
  CPU_SET(core, &one);
  sched_setaffinity(tid, sizeof one, &one);
}

/* Call it before a wait. The kernel can then wake the supervisor on a core with less work. */
void release_core(void) {
  if (core < 0 || real_time() - chosen_at < KEPT_FOR) return;
  sched_setaffinity(0, sizeof allowed, &allowed);
  core = -1;
}

void share_core(Thread *t) {
  if (!has_traps) share_traps();
  if (core < 0) {
    sched_getaffinity(0, sizeof allowed, &allowed);
    core = sched_getcpu();
    chosen_at = real_time();
    pin(0);
  }
  if (t->core != core) pin(t->tid);
  t->core = core;
}
