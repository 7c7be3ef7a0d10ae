/* Follows threads and processes from their creation to their end. */
#include "files/files.h"
#include <sched.h>

Thread *threads;
int exit_code = -1;
/* A new thread whose first stop was reported before the stop of its creator. */
static pid_t early_child;
static bool has_new_ends;

Thread *add_thread(pid_t tid, Process *process) {
  Thread **last = &threads;
  while (*last) last = &(*last)->next;
  *last = NEW(Thread);
  **last =
      (Thread){.tid = tid, .process = process, .deadline = NEVER, .core = -1, .ids = first_ids};
  return *last;
}

Thread *add_process(pid_t pid, Process *parent) {
  Process *p = NEW(Process);
  *p = (Process){.pid = pid, .pidfd = (int)syscall(SYS_pidfd_open, pid, 0), .parent = parent};
  if (p->pidfd < 0) fail("pidfd_open");
  if (parent) memcpy(p->segv_action, parent->segv_action, sizeof p->segv_action);
  return add_thread(pid, p);
}

void release_awaited(Thread *t) {
  const struct pollfd *fds = (struct pollfd *)t->awaited.bytes;
  for (size_t i = 0; i < t->awaited.length / sizeof *fds; i++) close_scoped(&fds[i].fd);
  t->awaited.length = 0;
}

static void end_thread(Thread *t) {
  has_new_ends = true;
  t->state = GONE;
  release_awaited(t);
}

void forget_gone_threads() {
  for (Thread **at = &threads; *at;) {
    if ((*at)->state == GONE) *at = (*at)->next;
    else at = &(*at)->next;
  }
}

static void release_vforker(Process *p) {
  if (p->vforker && p->vforker->state == BLOCKED) p->vforker->state = READY;
  p->vforker = nullptr;
}

static void on_end(pid_t tid, int status) {
  for (Thread *t = threads; t; t = t->next) {
    Process *p = t->process;
    if (t->tid == tid) end_thread(t);
    if (p->pid != tid || p->has_ended) continue;
    p->has_ended = true;
    close(p->pidfd);
    release_vforker(p);
    int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    if (p->parent) notice_signals(p->parent, 0);
    else if (!report_health_check(p, code)) exit_code = code;
  }
}

/* The process must be exiting, or have been killed. */
void await_end(Process *p) {
  for (int status; !p->has_ended;) {
    pid_t tid = TEMP_FAILURE_RETRY(waitpid(-1, &status, __WALL));
    if (tid < 0) fail("waitpid");
    if (!WIFSTOPPED(status)) on_end(tid, status);
  }
}

/* When a thread ends, the kernel frees its robust mutexes and sends parent-death signals. */
void after_ends() {
  while (has_new_ends) {
    has_new_ends = false;
    for (Thread *t = threads; t; t = t->next) {
      Process *p = t->process;
      if (t->state == GONE || t->tid != p->pid || !p->parent) continue;
      u64 pending = pending_signals(t);
      if (pending & SIGNAL_BIT(SIGKILL)) await_end(p);
      else if (pending) notice_signals(p, 0);
    }
    wake_abandoned_waiters();
  }
}

/* Continues the thread, and returns the status of its next stop, or ENDED. */
int next_stop(Thread *t, enum __ptrace_request request) {
  if (t->state == GONE) return ENDED;
  share_core(t);
  ptrace(request, t->tid, 0, (long)t->signal);
  t->signal = 0;
  bool is_interrupted = false;
  for (pid_t awaited = t->tid;;) {
    int status;
    pid_t tid = waitpid(awaited, &status, __WALL);
    if (tid < 0) {
      /* A leader's end or execve is reported only after the ends of the other threads. */
      awaited = -1;
      if (needs_inspection(t) && request == PTRACE_CONT)
        is_interrupted = ptrace(PTRACE_INTERRUPT, t->tid, 0, 0) == 0;
    } else if (!WIFSTOPPED(status)) {
      on_end(tid, status);
      if (t->state != GONE) continue;
      if (WIFSIGNALED(status)) await_end(t->process);
      return ENDED;
    } else if (tid != t->tid && status >> 16 != PTRACE_EVENT_EXEC) {
      early_child = tid;
    } else if (status >> 16 == PTRACE_EVENT_STOP && !is_interrupted) {
      /* An earlier interrupt that came too late. */
      ptrace(request, t->tid, 0, 0);
    } else {
      return status;
    }
  }
}

void on_clone(Thread *t, int event) {
  unsigned long message;
  ptrace(PTRACE_GETEVENTMSG, t->tid, 0, &message);
  get_registers(t, &t->regs);
  pid_t tid = (pid_t)message;
  if (tid != early_child) TEMP_FAILURE_RETRY(waitpid(tid, nullptr, __WALL));
  early_child = 0;
  u64 flags = number_of(t) == SYS_clone ? arg(t, 0) : 0;
  Thread *child = flags & CLONE_THREAD ? add_thread(tid, t->process) : add_process(tid, t->process);
  child->ids = t->ids;
  if (flags & CLONE_CHILD_CLEARTID) child->exit_word = arg(t, CLONE_EXIT_WORD);
  if (event != PTRACE_EVENT_VFORK) return;
  child->process->vforker = t;
  t->state = BLOCKED;
  t->call.wait = RESTS;
  t->deadline = NEVER;
}

/* The thread that called execve is now the only one, and has the id of the process. */
void on_exec(Thread *t) {
  for (Thread *other = threads; other; other = other->next)
    if (other != t && other->process == t->process) end_thread(other);
  t->tid = t->process->pid;
  t->exit_word = 0;
  release_vforker(t->process);
  delete_posix_timers(t->process);
  t->process->is_jvm = false;
  SCOPED_FD program = find_program(t);
  record_file(program);
  take_ids_of_program(t, program);
  prepare_image(t);
}
