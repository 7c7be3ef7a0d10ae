/*
 * Keeps the running thread on the supervisor's core. Only one of them runs at a time, and a switch
 * within a core is several times cheaper. This affects only the wall time.
 */
#include "supervisor.h"
#include <sched.h>

#define KEPT_FOR (50 * MS)

static cpu_set_t allowed;
static int core = -1;
static Nanos chosen_at;

static Nanos real_time() {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  return now.tv_sec * SECOND + now.tv_nsec;
}

static void pin(pid_t tid) {
  cpu_set_t one = {};
  CPU_SET(core, &one);
  sched_setaffinity(tid, sizeof one, &one);
}

/* Call it before a wait. The kernel can then wake the supervisor on a core with less work. */
void release_core() {
  if (core < 0 || real_time() - chosen_at < KEPT_FOR) return;
  sched_setaffinity(0, sizeof allowed, &allowed);
  core = -1;
}

void share_core(Thread *t) {
  share_traps();
  if (core < 0) {
    sched_getaffinity(0, sizeof allowed, &allowed);
    core = sched_getcpu();
    chosen_at = real_time();
    pin(0);
  }
  if (t->core != core) pin(t->tid);
  t->core = core;
}
