/*
 * Waiting for descriptors. The supervisor polls duplicates, and lets the real call run once it
 * cannot block. With a signal pending it cannot either, and the kernel decides about a restart.
 */
#include "../network/network.h"
#include <sys/select.h>

#define MOST_DESCRIPTORS (1 << 16)

static void add_awaited(Thread *t, int own, short events) {
  append(&t->awaited, &(struct pollfd){own, events, 0}, sizeof(struct pollfd));
}

Progress wait_for(Thread *t, int own, short events) {
  int kept = dup(own);
  if (kept < 0) fail("dup");
  add_awaited(t, kept, events);
  return WAITS;
}

bool is_blocking(const Thread *t, int own) {
  long number = number_of(t);
  u64 flags = 0;
  if (number == SYS_recvfrom || number == SYS_sendto) flags = arg(t, 3);
  if (number == SYS_recvmsg || number == SYS_sendmsg) flags = arg(t, 2);
  return !(flags & (MSG_DONTWAIT | MSG_ERRQUEUE)) && !(fcntl(own, F_GETFL) & O_NONBLOCK);
}

/* Only a socket can have one. */
Nanos timeout_of(int own, short events) {
  struct timeval time = {};
  int option = events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO;
  getsockopt(own, SOL_SOCKET, option, &time, &(socklen_t){sizeof time});
  Nanos timeout = LEAST(time.tv_sec, INT_MAX) * SECOND + time.tv_usec * US;
  return timeout ? timeout : NEVER;
}

/* Lets a call on one descriptor run when it cannot block. */
Progress when_ready(Thread *t, int own, short events) {
  if (!is_blocking(t, own) || is_ready(own, events) || is_interrupted(t, 0)) return DONE;
  set_timeout(t, timeout_of(own, events));
  return is_due(t) ? respond(t, -EAGAIN) : wait_for(t, own, events);
}

static Nanos from_ms(u64 ms) { return (int)ms < 0 ? NEVER : (int)ms * MS; }

typedef enum { SOME_READY, TIMED_OUT, INTERRUPTED, MUST_WAIT } Outcome;

/* `fds` are the thread's. `mask_address` has the signal mask that its call sets, or is 0. */
static Outcome check(Thread *t, const struct pollfd *fds, size_t count, Nanos timeout,
                     u64 mask_address) {
  /* The real call reports what is invalid. */
  bool is_invalid = timeout < 0;
  serve_local_relays();
  for (size_t i = 0; i < count; i++) {
    if (fds[i].fd < 0) continue;
    int own = borrow(t, fds[i].fd);
    is_invalid |= own < 0;
    /* A hang-up ends every poll, but it is no exception for select. */
    bool is_select = number_of(t) == SYS_select || number_of(t) == SYS_pselect6;
    struct pollfd now = {own, POLLPRI, 0};
    if (is_select && fds[i].events == POLLPRI && poll_now(&now, 1) && !(now.revents & POLLPRI))
      close(own);
    else add_awaited(t, own, fds[i].events);
  }
  Outcome outcome = SOME_READY;
  set_timeout(t, timeout);
  if (is_invalid || poll_now((struct pollfd *)t->awaited.bytes, t->awaited.length / sizeof *fds))
    t->short_waits = 0;
  else if (is_interrupted(t, mask_address)) outcome = INTERRUPTED;
  else outcome = is_due(t) ? TIMED_OUT : MUST_WAIT;
  if (outcome != MUST_WAIT) release_awaited(t);
  return outcome;
}

Progress on_epoll_wait(Thread *t) {
  long number = number_of(t);
  Nanos timeout = number == SYS_epoll_pwait2 ? read_time(t, arg(t, 3), 1) : from_ms(arg(t, 3));
  struct pollfd fd = {(int)arg(t, 0), POLLIN, 0};
  if (fd.fd < 0 || (int)arg(t, 2) <= 0) return DONE;
  Outcome outcome = check(t, &fd, 1, timeout, number == SYS_epoll_wait ? 0 : arg(t, 4));
  if (outcome == TIMED_OUT) return respond(t, 0);
  return outcome == MUST_WAIT ? WAITS : DONE;
}

/* For a call whose argument `at` gets the time that is left. The kernel would count real time. */
static Progress finish(Thread *t, Outcome outcome, int at, Nanos unit) {
  if (outcome == MUST_WAIT) return WAITS;
  if (!arg(t, at) || read_time(t, arg(t, at), unit) < 0) return DONE;
  Request request = request_of(t);
  memset(page->scratch, 0, sizeof(struct timespec));
  request.args[at] = outcome == INTERRUPTED ? 0 : SCRATCH_ADDRESS;
  perform(t, &request);
  if (t->deadline != NEVER) write_time(t, arg(t, at), t->deadline - page->now, unit);
  return DONE;
}

Progress on_poll(Thread *t) {
  static struct pollfd fds[MOST_DESCRIPTORS];
  size_t count = (unsigned)arg(t, 1);
  if (count > COUNT(fds) || !peek(t, arg(t, 0), fds, count * sizeof *fds)) return DONE;
  if (number_of(t) == SYS_ppoll)
    return finish(t, check(t, fds, count, read_time(t, arg(t, 2), 1), arg(t, 3)), 2, 1);
  Outcome outcome = check(t, fds, count, from_ms(arg(t, 2)), 0);
  if (outcome != TIMED_OUT) return outcome == MUST_WAIT ? WAITS : DONE;
  for (size_t i = 0; i < count; i++) fds[i].revents = 0;
  return respond_with(t, arg(t, 0), fds, count * sizeof *fds);
}

Progress on_select(Thread *t) {
  static const short events[] = {POLLIN, POLLOUT, POLLPRI};
  static struct pollfd fds[COUNT(events) * MOST_DESCRIPTORS];
  static unsigned char set[MOST_DESCRIPTORS / CHAR_BIT];
  int limit = LEAST((int)arg(t, 0), MOST_DESCRIPTORS);
  if (limit < 0) return DONE;
  size_t count = 0;
  for (int kind = 0; kind < (int)COUNT(events); kind++) {
    if (!arg(t, kind + 1)) continue;
    if (!peek(t, arg(t, kind + 1), set, (limit + CHAR_BIT - 1) / CHAR_BIT)) return DONE;
    for (int fd = 0; fd < limit; fd++)
      if (set[fd / CHAR_BIT] >> fd % CHAR_BIT & 1)
        fds[count++] = (struct pollfd){fd, events[kind], 0};
  }
  bool has_mask = number_of(t) == SYS_pselect6;
  Nanos unit = has_mask ? 1 : US;
  u64 mask_address = 0;
  if (has_mask && arg(t, 5)) peek(t, arg(t, 5), &mask_address, sizeof mask_address);
  return finish(t, check(t, fds, count, read_time(t, arg(t, 4), unit), mask_address), 4, unit);
}
