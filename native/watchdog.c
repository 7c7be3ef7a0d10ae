/*
 * Handles a thread that does not stop by itself. It may compute, spin until another thread sets a
 * flag, or block in a call that the filter lets through. Only preemption changes the outcome.
 */
#include "calls/calls.h"
#include <sys/time.h>

#define TICK (20 * MS)
/* These two are CPU time, so a busy host does not shorten them. */
#define FIRST_INSPECTION (300 * MS)
#define LONGEST_RUN (5 * SECOND)
#define LONGEST_SLEEP (3 * SECOND)
/*
 * A preempted thread may wait for another one, so time passes quickly at first. After this long it
 * passes slowly, or the trial could end while a thread is in an endless loop.
 */
#define LONGEST_QUICK_WAIT (10 * SECOND)

/* Since the running thread's last call. `from` is its CPU time at the first tick. */
static struct { Nanos from, inspected_after, asleep; } watch;
static bool has_parked, has_preempted;
/* For how long preempted threads have been parked since the program was last idle. */
static Nanos preempted_for;

static void on_tick(int) {}

/* Each tick interrupts the wait for a stop. */
void start_watchdog() {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_tick}, nullptr);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, TICK / US}, {0, TICK / US}}, nullptr);
}

void reset_watchdog() { memset(&watch, 0, sizeof watch); }

/* Call it at each tick. */
bool needs_inspection(Thread *t) {
  watch.asleep = strstr(read_proc(t, "status"), "State:\tS") ? watch.asleep + TICK : 0;
  if (watch.asleep > LONGEST_SLEEP)
    unsupported(1, call_name(strtol(read_proc(t, "syscall"), nullptr, 10)));
  clockid_t clock;
  struct timespec cpu;
  if (clock_getcpuclockid(t->process->pid, &clock) || clock_gettime(clock, &cpu)) return false;
  Nanos used = cpu.tv_sec * SECOND + cpu.tv_nsec;
  /* An earlier tick may be long ago, and the program may have been idle since. */
  count_cpu(LEAST(used - t->process->host_cpu_time, TICK));
  t->process->host_cpu_time = used;
  if (watch.from == 0) watch.from = used;
  /* Stepping is slow, so inspections become rarer. */
  Nanos due = watch.inspected_after * 5 / 4 + (has_parked ? TICK / 2 : FIRST_INSPECTION);
  if (used - watch.from < due) return false;
  watch.inspected_after = used - watch.from;
  return true;
}

static void park(Thread *t) {
  has_parked = true;
  t->state = BLOCKED;
  Nanos wait = preempted_for < LONGEST_QUICK_WAIT ? MS << LEAST(t->short_waits, 8) : MS;
  t->deadline = page->now + wait;
  t->short_waits++;
  t->call.wait = has_preempted ? IS_PREEMPTED : POLLS;
  if (has_preempted) preempted_for += wait;
  count_work(t, wait);
}

void forget_preemptions() { preempted_for = 0; }

/*
 * Parks an interrupted thread if it spins, or has run for too long. Returns the status of another
 * stop if one came first, and otherwise 0.
 */
int inspect(Thread *t) {
  int stop = 0;
  if (has_preempted || is_spinning(t, &stop)) {
    park(t);
    return 0;
  }
  if (stop || watch.inspected_after < LONGEST_RUN) return stop;
  emit(M_PREEMPTED, 0, 0, nullptr, 0);
  has_preempted = true;
  park(t);
  return 0;
}
