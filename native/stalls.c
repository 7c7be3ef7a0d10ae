/*
 * Stalls single threads, as a busy host does. Computing takes no time and a woken thread runs next,
 * so without this, the threads of a process hardly ever overtake each other.
 */
#include "supervisor.h"

static Stalls stalls;
static u64 choices;

void set_stalls(const void *bytes) {
  memcpy(&stalls, bytes, sizeof stalls);
  choices = stalls.seed;
}

/* Call it before each slice. */
bool begins_stall(Thread *t) {
  /* A stalled thread gets one slice before it can be stalled again. */
  bool was_stalled = t->stalled_until != 0;
  t->stalled_until = 0;
  if (page->now >= stalls.until || was_stalled || random_next(&choices) % stalls.one_in != 0)
    return false;
  if (*stalls.name && !starts_with(read_proc(t, "comm"), stalls.name)) return false;
  Nanos length = stalls.longest - (Nanos)(random_next(&choices) % (stalls.longest / 2));
  t->stalled_until = LEAST(page->now + length, stalls.until);
  emit(M_STALL, t->tid, 0, nullptr, 0);
  return true;
}
