/* Futexes. No waiter reaches the kernel. */
#include "calls.h"
#include <linux/futex.h>

static Thread *first_waiter(const Process *p, u64 address, uint32_t bits) {
  Thread *first = nullptr;
  for (Thread *t = threads; t; t = t->next) {
    if (t->call.futex.address != address || t->process != p || t->state == GONE) continue;
    if (t->call.futex.bits & bits && (!first || t->call.futex.turn < first->call.futex.turn))
      first = t;
  }
  return first;
}

static void wake(Thread *t) {
  t->call.futex = (typeof(t->call.futex)){};
  t->state = READY;
}

/* Returns how many threads of the process it has woken. */
int wake_futex(const Process *p, u64 address, uint32_t bits, int most) {
  int woken = 0;
  for (Thread *t; woken < most && (t = first_waiter(p, address, bits)); woken++) {
    wake(t);
    if (woken == 0) prefer(t);
  }
  return woken;
}

/*
 * Another process may map the word at another address, but has the same offset in the page. All
 * such waiters wake, which the contract of futexes allows.
 */
static int wake_other_processes(const Process *p, u64 address) {
  int woken = 0;
  for (Thread *t = threads; t; t = t->next) {
    if (!t->call.futex.is_shared || t->process == p || t->state == GONE) continue;
    if ((t->call.futex.address - address) % PAGE_BYTES != 0) continue;
    wake(t);
    woken++;
  }
  return woken;
}

/* Wakes the threads that wait for a robust mutex whose owner has ended. */
void wake_abandoned_waiters() {
  for (Thread *t = threads; t; t = t->next) {
    uint32_t word = 0;
    if (t->state == GONE || !t->call.futex.is_shared) continue;
    peek(t, t->call.futex.address, &word, sizeof word);
    if ((word & ~FUTEX_WAITERS) == FUTEX_OWNER_DIED) wake(t);
  }
}

static bool is_shared(const Thread *t) { return !(arg(t, 1) & FUTEX_PRIVATE_FLAG); }

static int wake_for(const Thread *t, uint32_t bits) {
  int most = (int)arg(t, 2), woken = wake_futex(t->process, arg(t, 0), bits, most);
  if (is_shared(t)) woken += wake_other_processes(t->process, arg(t, 0));
  return LEAST(woken, most);
}

/* 0 if the word has the value, and otherwise the call's result. */
static long compare(const Thread *t, uint32_t expected) {
  uint32_t value;
  if (!peek(t, arg(t, 0), &value, sizeof value)) return -EFAULT;
  return value == expected ? 0 : -EAGAIN;
}

static long requeue(const Thread *t) {
  long count = wake_for(t, FUTEX_BITSET_MATCH_ANY);
  for (int left = (int)arg(t, 3); left > 0 && arg(t, 4) != arg(t, 0); left--, count++) {
    Thread *waiter = first_waiter(t->process, arg(t, 0), FUTEX_BITSET_MATCH_ANY);
    if (!waiter) break;
    waiter->call.futex.address = arg(t, 4);
  }
  return count;
}

static Progress wait_on(Thread *t, uint32_t bits, bool is_absolute) {
  static KEPT u64 turns;
  if (!t->call.is_retry) {
    Nanos time = read_time(t, arg(t, 3), 1);
    long error = time < 0 ? -EINVAL : compare(t, arg(t, 2));
    if (error) return respond(t, error);
    int clock = arg(t, 1) & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    if (is_absolute) set_deadline(t, time, clock);
    else set_timeout(t, time);
    t->call.futex = (typeof(t->call.futex)){arg(t, 0), turns++, bits, is_shared(t)};
  }
  if (!t->call.futex.address) return respond(t, 0);
  bool has_timed_out = t->call.is_retry && is_due(t);
  if (!has_timed_out && !is_interrupted(t, 0)) return WAITS;
  wake(t);
  if (has_timed_out) return respond(t, -ETIMEDOUT);
  /* Without a timeout, the kernel decides whether the signal restarts the call. */
  return arg(t, 3) ? respond(t, -EINTR) : DONE;
}

Progress on_futex(Thread *t) {
  switch ((int)arg(t, 1) & FUTEX_CMD_MASK) {
  case FUTEX_WAIT: return wait_on(t, FUTEX_BITSET_MATCH_ANY, false);
  case FUTEX_WAIT_BITSET: return wait_on(t, arg(t, 5), true);
  case FUTEX_WAKE: return respond(t, wake_for(t, FUTEX_BITSET_MATCH_ANY));
  case FUTEX_WAKE_BITSET: return respond(t, wake_for(t, arg(t, 5)));
  case FUTEX_REQUEUE: return respond(t, requeue(t));
  case FUTEX_CMP_REQUEUE: {
    long error = compare(t, arg(t, 5));
    return respond(t, error ? error : requeue(t));
  }
  case FUTEX_WAKE_OP: unsupported(0, "FUTEX_WAKE_OP");
  /* Priority inheritance works while nothing waits. Otherwise the watchdog reports the call. */
  default: return DONE;
  }
}
