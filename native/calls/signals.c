/* The kernel queues and delivers signals. The supervisor wakes the threads that they interrupt. */
#include "../network/network.h"
#include <sys/signalfd.h>

/* A real signalfd would show the supervisor its own signals: see `open_emulated`. */
typedef struct SignalFile {
  struct SignalFile *next;
  const Process *process;
  u64 mask;
  int end;
} SignalFile;

static SignalFile *files;

typedef struct {
  u64 pending, blocked, ignored, caught;
} Signals;

static u64 field(const char *status, const char *name) {
  const char *line = strstr(status, name);
  return line ? strtoull(line + strlen(name), nullptr, 16) : 0;
}

static Signals signals_of(const Thread *t) {
  const char *status = read_proc(t, "status");
  u64 caught = field(status, "SigCgt:");
  u64 harmless =
      SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT);
  return (Signals){field(status, "SigPnd:") | field(status, "ShdPnd:"), field(status, "SigBlk:"),
                   field(status, "SigIgn:") | (harmless & ~caught), caught};
}

u64 pending_signals(const Thread *t) { return signals_of(t).pending; }

bool catches(const Thread *t, int signal) { return signals_of(t).caught & SIGNAL_BIT(signal); }

/* Whether a signal would interrupt its call. `mask_address` has the call's own mask, or is 0. */
bool is_interrupted(Thread *t, u64 mask_address) {
  if (!t->is_signalled && !mask_address) return false;
  Signals signals = signals_of(t);
  if (mask_address) peek(t, mask_address, &signals.blocked, sizeof signals.blocked);
  t->is_signalled = signals.pending & ~signals.blocked & ~signals.ignored;
  return t->is_signalled;
}

static void update(const SignalFile *file, const Thread *t) {
  if (signals_of(t).pending & file->mask) mark_readable(file->end);
}

/* A signal was sent to the process, or to its thread `tid`. Each candidate checks when it runs. */
void notice_signals(const Process *p, pid_t tid) {
  for (Thread *t = threads; t; t = t->next) {
    if (t->process != p || t->state == GONE || (tid && t->tid != tid)) continue;
    t->is_signalled = true;
    if (t->call.is_open) t->state = READY;
    /* Linux prefers the first thread, and Python relies on that. */
    if (!tid && t->tid == p->pid) prefer(t);
    for (const SignalFile *file = files; file; file = file->next)
      if (file->process == p) update(file, t);
  }
}

static bool is_target(const Thread *sender, const Thread *t, pid_t tid) {
  pid_t target = (pid_t)arg(sender, 0), pid = t->process->pid;
  if (tid) return t->tid == tid;
  if (target > 0) return pid == target || t->tid == target;
  if (target == -1) return t->process != sender->process;
  return getpgid(pid) == (target ? -target : getpgid(sender->tid));
}

Progress on_kill(Thread *t) {
  long number = number_of(t);
  int at = number == SYS_tgkill || number == SYS_rt_tgsigqueueinfo ? 2 : 1;
  pid_t tid = at == 2 || number == SYS_tkill ? (pid_t)arg(t, at - 1) : 0;
  int signal = (int)arg(t, at);
  if (signal == 0 || perform(t, nullptr) < 0) return DONE;
  for (Thread *other = threads; other; other = other->next) {
    if (other->process->has_ended || !is_target(t, other, tid)) continue;
    if (signal == SIGKILL) await_end(other->process);
    else notice_signals(other->process, tid);
  }
  return DONE;
}

Progress on_signal_wait(Thread *t) {
  if (number_of(t) == SYS_rt_sigtimedwait) {
    u64 awaited;
    Nanos timeout = read_time(t, arg(t, 2), 1);
    if (timeout < 0 || !peek(t, arg(t, 0), &awaited, sizeof awaited)) return DONE;
    if (signals_of(t).pending & awaited) return DONE;
    set_timeout(t, timeout);
  }
  if (is_interrupted(t, number_of(t) == SYS_rt_sigsuspend ? arg(t, 0) : 0)) return DONE;
  return is_due(t) ? respond(t, -EAGAIN) : WAITS;
}

Progress on_segv_action(Thread *t) {
  if (arg(t, 1)) peek(t, arg(t, 1), t->process->segv_action, sizeof t->process->segv_action);
  return DONE;
}

Progress on_signalfd(Thread *t) {
  SCOPED_FD own = borrow(t, arg(t, 0));
  SignalFile *file = inode_of(own)->signals;
  if (file) {
    respond(t, (int)arg(t, 0));
  } else {
    int end;
    Inode *inode = (int)arg(t, 0) == -1 ? open_emulated(t, arg(t, 3), &end) : nullptr;
    if (!inode) return DONE;
    file = inode->signals = NEW(SignalFile);
    *file = (SignalFile){.next = files, .process = t->process, .end = end};
    files = file;
  }
  peek(t, arg(t, 1), &file->mask, sizeof file->mask);
  update(file, t);
  return DONE;
}

Progress read_signal(Thread *t, int own, SignalFile *file) {
  if (arg(t, 2) < sizeof(struct signalfd_siginfo)) return respond(t, -EINVAL);
  mark_unreadable(own);
  if (!(signals_of(t).pending & file->mask)) return when_ready(t, own, POLLIN);
  siginfo_t info;
  memcpy(page->scratch, &file->mask, sizeof file->mask);
  attempt(t, (Request){SYS_rt_sigtimedwait, {SCRATCH_ADDRESS, SCRATCH_ADDRESS, 0, sizeof(u64)}});
  memcpy(&info, page->scratch, sizeof info);
  update(file, t);
  struct signalfd_siginfo result = {
      .ssi_signo = info.si_signo,
      .ssi_code = info.si_code,
      .ssi_pid = info.si_pid,
      .ssi_uid = info.si_uid,
      .ssi_status = info.si_status,
      .ssi_int = info.si_int,
  };
  return respond(t, poke(t, arg(t, 1), &result, sizeof result) ? (long)sizeof result : -EFAULT);
}
