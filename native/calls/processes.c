/* The calls that end a thread or a process, or wait for that. */
#include "calls.h"
#include <sys/resource.h>

/* The end of a child wakes its parent's threads as any signal does. */
Progress on_wait(Thread *t) {
  bool is_wait4 = number_of(t) == SYS_wait4;
  int options = is_wait4 ? 2 : 3;
  Request request = request_of(t);
  request.args[options] |= WNOHANG;
  if (!is_wait4 && !arg(t, 2)) request.args[2] = SCRATCH_ADDRESS;
  long result = attempt(t, request);
  siginfo_t info = {};
  if (!is_wait4) peek(t, request.args[2], &info, sizeof info);
  if (result == 0 && info.si_pid == 0 && !(arg(t, options) & WNOHANG))
    return is_interrupted(t, 0) ? DONE : WAITS;
  u64 usage = arg(t, options + 1);
  if (usage) poke(t, usage, &(struct rusage){}, sizeof(struct rusage));
  return respond(t, result);
}

static bool is_last_thread(const Thread *t) {
  for (const Thread *other = threads; other; other = other->next)
    if (other != t && other->process == t->process && other->state != GONE) return false;
  return true;
}

Progress on_exit_call(Thread *t) {
  Process *p = t->process;
  if (number_of(t) == SYS_exit_group || is_last_thread(t)) {
    t->regs.CALL = SYS_exit_group;
    set_registers(t, &t->regs);
    ptrace(PTRACE_CONT, t->tid, 0, 0);
    await_end(p);
    return DONE;
  }
  if (t->tid == p->pid) {
    /* The first thread stays stopped, because descriptors are borrowed through it. */
    t->state = GONE;
    poke(t, t->exit_word, &(int){0}, sizeof(int));
  }
  while (next_stop(t, PTRACE_CONT) != ENDED) continue;
  if (t->exit_word) wake_futex(p, t->exit_word, ~0U, 1);
  return DONE;
}

Progress on_set_tid_address(Thread *t) {
  t->exit_word = arg(t, 0);
  return DONE;
}
