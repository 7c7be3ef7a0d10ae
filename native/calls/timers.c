/* alarm, setitimer, POSIX timers and timerfd. Timers of CPU time never expire. */
#include "../network/network.h"
#include <sys/time.h>

#define ALARM_ID (-1)

typedef struct Timer {
  struct Timer *next;
  int clock;
  /* `at` is NEVER while it is disarmed. */
  Nanos at, interval;
  /* Of a timer that sends a signal. */
  const Process *process;
  int id;
  struct sigevent event;
  /* Of a timerfd, whose `process` is nullptr: see `open_emulated`. */
  int end;
  u64 expirations;
} Timer;

static Timer *timers;

static Timer *add_timer(Timer given) {
  given.at = NEVER;
  given.next = timers;
  return timers = memcpy(NEW(Timer), &given, sizeof given);
}

static Timer *find_timer(const Process *p, int id) {
  Timer *timer = timers;
  while (timer && (timer->process != p || timer->id != id)) timer = timer->next;
  return timer;
}

static void delete_timer(Timer *timer) {
  Timer **at = &timers;
  while (*at != timer) at = &(*at)->next;
  *at = timer->next;
  if (!timer->process) close(timer->end);
  free(timer);
}

/* Also deletes the timers that no program has any more. */
void delete_posix_timers(const Process *p) {
  for (Timer *timer = timers, *next; timer; timer = next) {
    const Process *owner = timer->process;
    next = timer->next;
    if (owner ? owner->has_ended || (owner == p && timer->id != ALARM_ID) : is_ready(timer->end, 0))
      delete_timer(timer);
  }
}

static void expire(Timer *timer) {
  Nanos count = timer->interval ? 1 + (page->now - timer->at) / timer->interval : 1;
  timer->at = timer->interval ? timer->at + count * timer->interval : NEVER;
  const Process *p = timer->process;
  if (!p) {
    if (timer->expirations == 0) mark_readable(timer->end);
    timer->expirations += count;
    return;
  }
  if (p->has_ended || timer->event.sigev_notify == SIGEV_NONE) return;
  siginfo_t info = {.si_signo = timer->event.sigev_signo, .si_code = SI_TIMER};
  info.si_value = timer->event.sigev_value;
  pid_t tid = timer->event.sigev_notify == SIGEV_THREAD_ID ? timer->event._sigev_un._tid : 0;
  if (tid) syscall(SYS_rt_tgsigqueueinfo, p->pid, tid, info.si_signo, &info);
  else syscall(SYS_rt_sigqueueinfo, p->pid, info.si_signo, &info);
  notice_signals(p, tid);
}

/* Returns when the next timer is due. */
Nanos fire_timers() {
  Nanos next = NEVER;
  for (Timer *timer = timers; timer; timer = timer->next) {
    if (timer->at <= page->now) expire(timer);
    next = LEAST(next, timer->at);
  }
  return next;
}

static Nanos remaining(const Timer *timer) {
  if (timer->at == NEVER) return 0;
  return timer->at > page->now ? timer->at - page->now : US;
}

/* `address` has an interval and then a value, as all kinds of timers do. */
static Progress get(Thread *t, const Timer *timer, u64 address, Nanos unit) {
  write_time(t, address, timer->interval, unit);
  if (address) write_time(t, address + sizeof(struct timespec), remaining(timer), unit);
  return respond(t, 0);
}

/* The argument `at` is the new setting, and the next one gets the old. */
static Progress set(Thread *t, Timer *timer, int at, Nanos unit, bool is_absolute) {
  Nanos interval = read_time(t, arg(t, at), unit);
  Nanos value = read_time(t, arg(t, at) + sizeof(struct timespec), unit);
  if (interval < 0 || value < 0) return respond(t, -EINVAL);
  get(t, timer, arg(t, at + 1), unit);
  timer->interval = interval == NEVER ? 0 : interval;
  if (value == 0 || value == NEVER || is_cpu_clock(timer->clock)) timer->at = NEVER;
  else timer->at = page->now + value - (is_absolute ? clock_value(timer->clock) : 0);
  return DONE;
}

static Timer *alarm_of(const Process *p) {
  Timer *timer = find_timer(p, ALARM_ID);
  return timer ? timer
               : add_timer((Timer){.process = p, .id = ALARM_ID, .event.sigev_signo = SIGALRM});
}

Progress on_alarm(Thread *t) {
  Timer *timer = alarm_of(t->process);
  Nanos left = remaining(timer), value = (unsigned)arg(t, 0) * SECOND;
  timer->at = value ? page->now + value : NEVER;
  timer->interval = 0;
  return respond(t, (left + SECOND - 1) / SECOND);
}

Progress on_itimer(Thread *t) {
  Timer unused = {.at = NEVER};
  Timer *timer = (int)arg(t, 0) == ITIMER_REAL ? alarm_of(t->process) : &unused;
  return number_of(t) == SYS_getitimer ? get(t, timer, arg(t, 1), US) : set(t, timer, 1, US, false);
}

/* The kernel's timer only supplies the id, and is never armed. */
Progress on_timer_create(Thread *t) {
  Timer timer = {.process = t->process, .clock = (int)arg(t, 0), .event.sigev_signo = SIGALRM};
  if (perform(t, nullptr) < 0) return DONE;
  if (arg(t, 1)) peek(t, arg(t, 1), &timer.event, sizeof timer.event);
  peek(t, arg(t, 2), &timer.id, sizeof timer.id);
  add_timer(timer);
  return DONE;
}

Progress on_timer(Thread *t) {
  Timer *timer = find_timer(t->process, (int)arg(t, 0));
  if (!timer) return DONE;
  if (number_of(t) == SYS_timer_gettime) return get(t, timer, arg(t, 1), 1);
  if (number_of(t) == SYS_timer_settime) return set(t, timer, 2, 1, arg(t, 1) & TIMER_ABSTIME);
  delete_timer(timer);
  return DONE;
}

Progress on_timerfd_create(Thread *t) {
  int end;
  delete_posix_timers(nullptr);
  Inode *inode = open_emulated(t, arg(t, 1), &end);
  if (inode) inode->timer = add_timer((Timer){.clock = (int)arg(t, 0), .end = end});
  return DONE;
}

Progress on_timerfd(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  Timer *timer = inode_of(own)->timer;
  if (!timer) return DONE;
  if (number_of(t) == SYS_timerfd_gettime) return get(t, timer, arg(t, 1), 1);
  mark_unreadable(own);
  timer->expirations = 0;
  return set(t, timer, 2, 1, arg(t, 1) & TIMER_ABSTIME);
}

Progress read_timer(Thread *t, int own, Timer *timer) {
  u64 count = timer->expirations;
  if (arg(t, 2) < sizeof count) return respond(t, -EINVAL);
  if (count == 0) return when_ready(t, own, POLLIN);
  mark_unreadable(own);
  timer->expirations = 0;
  return respond(t, poke(t, arg(t, 1), &count, sizeof count) ? (long)sizeof count : -EFAULT);
}
