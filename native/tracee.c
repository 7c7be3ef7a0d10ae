/* The memory, descriptors and system calls of a stopped thread. */
#include "supervisor.h"
#include <sys/uio.h>

Request request_of(const Thread *t) {
  const unsigned long long *at[] = {ARGUMENTS(&t->regs)};
  return (Request){number_of(t), {*at[0], *at[1], *at[2], *at[3], *at[4], *at[5]}};
}

static Registers registers_for(const Thread *t, const Request *request) {
  Registers r = t->regs;
  unsigned long long *places[] = {ARGUMENTS(&r)};
  for (size_t i = 0; i < COUNT(places); i++) *places[i] = request->args[i];
  r.CALL = r.NUMBER = request->number;
  return r;
}

bool peek(const Thread *t, u64 address, void *to, size_t length) {
  struct iovec here = {to, length}, there = {(void *)address, length};
  return process_vm_readv(t->tid, &here, 1, &there, 1, 0) == (ssize_t)length;
}

bool poke(const Thread *t, u64 address, const void *from, size_t length) {
  struct iovec here = {(void *)from, length}, there = {(void *)address, length};
  return process_vm_writev(t->tid, &here, 1, &there, 1, 0) == (ssize_t)length;
}

/* A longer text is truncated. A read that reaches an unmapped page keeps what came before it. */
void peek_text(const Thread *t, u64 address, char *to, size_t room) {
  memset(to, 0, room);
  peek(t, address, to, room - 1);
}

/* A duplicate of the thread's descriptor, or -1 if it has no such one. */
int borrow(const Thread *t, u64 fd) {
  int own = (int)syscall(SYS_pidfd_getfd, t->process->pidfd, (int)fd, 0);
  if (own < 0 && errno != EBADF) fail("pidfd_getfd");
  return own;
}

/* A file of the thread in /proc. The text is valid until the next call. */
const char *read_proc(const Thread *t, const char *name) {
  static char text[8192];
  snprintf(text, sizeof text, "/proc/%d/task/%d/%s", t->tid, t->tid, name);
  SCOPED_FD fd = open(text, O_RDONLY);
  long length = read(fd, text, sizeof text - 1);
  text[length < 0 ? 0 : length] = 0;
  return text;
}

static long result_of(const Thread *t) {
  Registers r = {.RESULT = -ESRCH};
  if (t->state != GONE) get_registers(t, &r);
  return (long)r.RESULT;
}

/* Gives the thread its own arguments again, after a call in place of its own. */
static void restore_arguments(const Thread *t, long result) {
  Registers own = t->regs;
  own.RESULT = result;
  set_registers(t, &own);
}

static u64 swap_mask(const Thread *t, u64 mask) {
  u64 before = 0;
  ptrace(PTRACE_GETSIGMASK, t->tid, sizeof before, &before);
  ptrace(PTRACE_SETSIGMASK, t->tid, sizeof mask, &mask);
  return before;
}

/* Completes the thread's call, or another `instead`. It must not block. Returns the result. */
long perform(Thread *t, const Request *instead) {
  if (instead) {
    Registers changed = registers_for(t, instead);
    set_registers(t, &changed);
  }
  next_stop(t, PTRACE_SYSCALL);
  long result = result_of(t);
  if (instead) restore_arguments(t, result);
  return result;
}

/* Like `perform`, for an execve. If that succeeds, the thread has another program. */
void perform_exec(Thread *t, const Request *instead) {
  Registers changed = registers_for(t, instead);
  set_registers(t, &changed);
  if (next_stop(t, PTRACE_SYSCALL) >> 16 == PTRACE_EVENT_EXEC) {
    on_exec(t);
    return;
  }
  restore_arguments(t, result_of(t));
}

/* Makes the thread begin the call in its `regs` again, and stop there. */
void return_to_call(Thread *t) {
  Registers again = t->regs;
  again.NUMBER = again.CALL;
  again.CALL = -1;
  again.PC -= sizeof SYSCALL - 1;
  set_registers(t, &again);
  for (int status = 0; status != ENDED && status >> 16 != PTRACE_EVENT_SECCOMP;)
    status = next_stop(t, PTRACE_CONT);
}

/* Like `perform`, but afterwards the thread is stopped before its own call again. */
long attempt(Thread *t, Request request) {
  u64 mask = swap_mask(t, ~0UL);
  long result = perform(t, &request);
  return_to_call(t);
  swap_mask(t, mask);
  return result;
}

/* Makes a thread that is not in a call run one. `site` is the address of a syscall instruction. */
long inject(Thread *t, u64 site, Request request) {
  u64 mask = swap_mask(t, ~0UL);
  Registers changed = registers_for(t, &request);
  changed.PC = site;
  changed.CALL = -1;
  set_registers(t, &changed);
  /* It stops at the entry and at the exit, and for the filter in between. */
  for (int stops = 0; stops < 2 && t->state != GONE;)
    stops += next_stop(t, PTRACE_SYSCALL) >> 8 == (SIGTRAP | 0x80);
  long result = result_of(t);
  set_registers(t, &t->regs);
  swap_mask(t, mask);
  return result;
}
