/* Chooses the thread that runs, and moves the clock. */
#include "network/network.h"

#define READ_COST 100L
#define READS_PER_CALL 10
#define LONGEST_SLICE (100 * US)
/*
 * A hot loop would make far more calls in a virtual second than in a real one. So costs double with
 * each DOUBLES_EVERY of work beyond one part in FAIR_SHARE of the time.
 */
#define DOUBLES_EVERY (20 * MS)
#define FAIR_SHARE 40
#define MOST_DOUBLINGS 8
/* A loop of nothing but calls on files must let time pass too. */
#define MOST_FREE_CALLS 50000
#define MOST_PREFERRED 32
#define SLICES_PER_POLL 8
#define MOST_EMITTED_BYTES (1 << 20)

FILE *trace;
static KEPT u64 choices;
static Thread *preferred;
static bool is_yielding;

void seed_scheduler(u64 seed) { choices = seed; }

/* It runs next. Otherwise a JIT compiler starves, because computing takes no time. */
void prefer(Thread *t) { preferred = t; }

/* No further thread runs before the simulation has seen the messages so far. */
void yield_to_simulation() { is_yielding = true; }

static void handle_call(Thread *t) {
  static int free_calls;
  Progress progress = dispatch(t);
  after_ends();
  free_calls = t->call.is_free ? free_calls + 1 : 0;
  if (!t->call.is_retry && (free_calls == 0 || free_calls > MOST_FREE_CALLS))
    page->now += READS_PER_CALL * page->read_cost;
  t->call.is_open = t->call.is_retry = progress == WAITS;
  if (progress == WAITS && t->state == READY) t->state = BLOCKED;
}

static void on_call(Thread *t) {
  get_registers(t, &t->regs);
  t->call = (Call){.is_open = true, .is_held = must_hold(t)};
  t->deadline = NEVER;
  if (trace)
    fprintf(trace, "%ld thread %d call %ld %lx %lx %lx\n", page->now, t->tid, number_of(t),
            arg(t, 0), arg(t, 1), arg(t, 2));
}

/* Lets the thread run to its next stop that does not depend on the host, or until it is parked. */
static void advance(Thread *t) {
  int status = 0;
  reset_watchdog();
  while (status == 0 && t->state == READY) {
    status = next_stop(t, PTRACE_CONT);
    if (status >> 16 == PTRACE_EVENT_STOP) status = inspect(t);
  }
  if (t->state != READY) return;
  int event = status >> 16, signal = WSTOPSIG(status);
  if (event == PTRACE_EVENT_SECCOMP) on_call(t);
  else if (event == PTRACE_EVENT_EXEC) on_exec(t);
  else if (event != 0) on_clone(t, event);
  else if (signal == SIGSTOP) unsupported(0, "SIGSTOP");
  else if (signal != SIGSEGV || !emulate_instruction(t)) t->signal = signal;
}

static void run_slice(Thread *t) {
  /* When the work so far, at its least cost, would be within the fair share. */
  static Nanos fair_at;
  Nanos from = page->now;
  if (fair_at < from) fair_at = from;
  long doublings = LEAST((fair_at - from) / FAIR_SHARE / DOUBLES_EVERY, MOST_DOUBLINGS);
  page->read_cost = READ_COST << doublings;
  page->slice_end = from + 1 + (Nanos)(random_next(&choices) % (LONGEST_SLICE << doublings));
  release_awaited(t);
  if (begins_stall(t)) return;
  do {
    if (t->call.is_held) t->state = BLOCKED;
    else if (t->call.is_open) handle_call(t);
    if (t->state != READY || preferred) break;
    advance(t);
  } while (t->state == READY && page->now < page->slice_end);
  after_ends();
  count_slice(t, page->now - from);
  t->cpu_time += page->now - from;
  t->process->cpu_time += page->now - from;
  fair_at += FAIR_SHARE * ((page->now - from) >> doublings);
}

/* Relays bytes, and wakes the threads whose descriptors are ready. One poll serves all. */
static void poll_descriptors() {
  static Buffer all;
  flush_last_write();
  for (bool has_relayed = true; has_relayed;) {
    all.length = 0;
    append(&all, &(struct pollfd){name_server, POLLIN, 0}, sizeof(struct pollfd));
    for (Thread *t = threads; t; t = t->next) append(&all, t->awaited.bytes, t->awaited.length);
    list_relays(&all);
    struct pollfd *fd = (struct pollfd *)all.bytes;
    if (poll_now(fd, all.length / sizeof *fd) == 0) return;
    if (fd++->revents) forward_queries();
    for (Thread *t = threads; t; t = t->next)
      for (size_t left = t->awaited.length / sizeof *fd; left > 0; left--)
        if (fd++->revents) t->state = READY;
    has_relayed = serve_relays(fd);
  }
}

static bool can_run(const Thread *t) { return t->state == READY && t->stalled_until <= page->now; }

/* Returns how many threads are ready, and lowers `next` to the first deadline of the others. */
static int count_ready(Nanos *next) {
  int ready = 0;
  for (Thread *t = threads; t; t = t->next) {
    if (t->state == BLOCKED && t->deadline <= page->now) t->state = READY;
    if (can_run(t)) ready++;
    else if (t->state == READY) *next = LEAST(*next, t->stalled_until);
    else if (t->state == BLOCKED) *next = LEAST(*next, t->deadline);
  }
  return ready;
}

static Thread *choose(int ready) {
  /* Two threads that wake each other must not starve the others. */
  static int streak;
  Thread *t = preferred;
  preferred = nullptr;
  if (t && can_run(t) && (++streak < MOST_PREFERRED || t->is_signalled)) return t;
  streak = 0;
  u64 skipped = random_next(&choices) % ready;
  for (t = threads; !can_run(t) || skipped-- > 0;) t = t->next;
  return t;
}

/* Runs one slice. No deadline and no descriptor wakes a thread. Returns false if none is ready. */
bool run_ready_thread() {
  int ready = 0;
  for (const Thread *t = threads; t; t = t->next) ready += can_run(t);
  if (ready > 0) run_slice(choose(ready));
  return ready > 0;
}

/* Runs until the clock passes `limit`, or all threads wait for the simulation. Returns when the
 * program next has work. */
Nanos run_until(Nanos limit) {
  forget_gone_threads();
  is_yielding = false;
  for (int slices = 1;; slices++) {
    Nanos next = fire_timers();
    bool must_return =
        is_yielding || page->now > limit || emitted_bytes() > MOST_EMITTED_BYTES || exit_code >= 0;
    int ready = count_ready(&next);
    if (ready == 0 || must_return || slices % SLICES_PER_POLL == 0) {
      poll_descriptors();
      ready = count_ready(&next);
    }
    if (ready > 0 && must_return) return page->now;
    if (ready > 0) {
      run_slice(choose(ready));
      continue;
    }
    if (must_return || next > limit || emitted_bytes() > 0) return next;
    pass_time(next);
  }
}
