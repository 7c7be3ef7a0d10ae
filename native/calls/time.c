/* Clocks, sleeps, and the timeouts of other calls. */
#include "calls.h"
#include <sys/timex.h>

/* A later time means no limit. Sums of earlier ones cannot overflow. */
#define MOST_SECONDS 4000000000L
#define SHORT_WAIT (200 * US)
#define RETRY_INTERVAL (5 * MS)

/* Reads a timespec (unit 1) or a timeval (unit US). nullptr gives NEVER, and an invalid one -1. */
Nanos read_time(Thread *t, u64 address, Nanos unit) {
  long time[2];
  if (!address) return NEVER;
  if (!peek(t, address, time, sizeof time)) return -1;
  if (time[0] < 0 || time[1] < 0 || time[1] >= SECOND) return -1;
  return time[0] > MOST_SECONDS ? NEVER : time[0] * SECOND + time[1] * unit;
}

bool write_time(Thread *t, u64 address, Nanos time, Nanos unit) {
  if (time < 0) time = 0;
  long parts[] = {time / SECOND, time % SECOND / unit};
  return !address || poke(t, address, parts, sizeof parts);
}

Nanos clock_value(int clock) {
  return page->now + (is_wall_clock(clock) ? page->wall_offset : UPTIME);
}

/* Only the first one of a call counts. Repeated short waits grow, so that polling costs little. */
void set_timeout(Thread *t, Nanos timeout) {
  if (t->call.is_retry) return;
  t->short_waits = timeout < SHORT_WAIT ? LEAST(t->short_waits + 1, 30) : 0;
  Nanos least = t->short_waits < 5 ? 0 : US << t->short_waits / 3;
  t->call.wait = least > 0 ? POLLS : RESTS;
  t->deadline = timeout == NEVER ? NEVER : page->now + (timeout < least ? least : timeout);
}

void set_deadline(Thread *t, Nanos time, int clock) {
  t->call.follows_wall = time != NEVER && is_wall_clock(clock);
  set_timeout(t, time == NEVER ? NEVER : time - clock_value(clock));
}

/* For a wait whose end nothing signals: the handler is called again and again. */
Progress try_later(Thread *t) {
  t->deadline = page->now + RETRY_INTERVAL;
  return is_interrupted(t, 0) ? DONE : WAITS;
}

void set_wall_offset(Nanos offset) {
  for (Thread *t = threads; t; t = t->next)
    if (t->call.is_open && t->call.follows_wall) t->deadline -= offset - page->wall_offset;
  page->wall_offset = offset;
}

static Progress respond_with_time(Thread *t, u64 address, Nanos time, Nanos unit) {
  return respond(t, write_time(t, address, time, unit) ? 0 : -EFAULT);
}

/* A negative clock has the id of a thread or a process, and this bit for a thread. */
#define PER_THREAD 4

static Nanos cpu_time_of(const Thread *t, int clock) {
  bool is_of_thread = clock < 0 ? clock & PER_THREAD : clock == CLOCK_THREAD_CPUTIME_ID;
  return is_of_thread ? t->cpu_time : t->process->cpu_time;
}

Progress on_clock_gettime(Thread *t) {
  int clock = (int)arg(t, 0);
  return respond_with_time(t, arg(t, 1),
                           is_cpu_clock(clock) ? cpu_time_of(t, clock) : clock_value(clock), 1);
}

Progress on_clock_getres(Thread *t) { return respond_with_time(t, arg(t, 1), 1, 1); }

Progress on_gettimeofday(Thread *t) {
  return respond_with_time(t, arg(t, 0), clock_value(CLOCK_REALTIME), US);
}

Progress on_time(Thread *t) {
  time_t seconds = clock_value(CLOCK_REALTIME) / SECOND;
  if (arg(t, 0)) poke(t, arg(t, 0), &seconds, sizeof seconds);
  return respond(t, seconds);
}

/* A query finds a synchronized clock. */
Progress on_adjtimex(Thread *t) {
  u64 address = arg(t, number_of(t) == SYS_adjtimex ? 0 : 1);
  struct timex state;
  if (!peek(t, address, &state, sizeof state)) return respond(t, -EFAULT);
  if (state.modes != 0 && state.modes != ADJ_OFFSET_SS_READ) return refuse(t);
  Nanos now = clock_value(CLOCK_REALTIME);
  memset(&state, 0, sizeof state);
  state.time = (struct timeval){now / SECOND, now % SECOND / US};
  return respond_with(t, address, &state, sizeof state);
}

Progress on_sleep(Thread *t) {
  int at = number_of(t) == SYS_nanosleep ? 0 : 2;
  bool is_absolute = at == 2 && arg(t, 1) & TIMER_ABSTIME;
  if (!t->call.is_retry) {
    Nanos time = read_time(t, arg(t, at), 1);
    if (time < 0) return DONE;
    if (is_absolute) set_deadline(t, time, (int)arg(t, 0));
    else set_timeout(t, time);
  } else if (is_due(t)) {
    return respond(t, 0);
  }
  if (!is_interrupted(t, 0)) return WAITS;
  if (!is_absolute) write_time(t, arg(t, at + 1), t->deadline - page->now, 1);
  return respond(t, -EINTR);
}

Progress on_yield(Thread *t) {
  set_timeout(t, 0);
  return t->call.is_retry ? respond(t, 0) : WAITS;
}
