/* The process of an image: its threads and signal actions, and the order of all other parts. */
#include "snapshot.h"
#include <sched.h>
#include <sys/prctl.h>
#include <sys/uio.h>

#define LAST_SIGNAL 64
#define THREAD_FLAGS                                                                               \
  (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM)

/* The linker defines these for the variables that are KEPT. */
extern char __start_kept[], __stop_kept[];

typedef struct {
  Process process;
  int thread_count;
  u64 actions[LAST_SIGNAL + 1][4], program_break;
  char program[PATH_MAX], directory[PATH_MAX];
} Header;

static const long register_sets[] = {OTHER_REGISTERS};

typedef struct {
  Thread thread;
  struct {
    char bytes[(12 << 10) / COUNT(register_sets)];
    size_t length;
  } sets[COUNT(register_sets)];
  char name[16];
  u64 mask, robust_head, robust_bytes;
  stack_t signal_stack;
} SavedThread;

static const char *check_threads() {
  if (!threads || threads->tid != threads->process->pid) return "its first thread has ended";
  if (fire_timers() != NEVER) return "it has a timer";
  for (const Thread *t = threads; t; t = t->next) {
    const Call *call = &t->call;
    if (t->process != threads->process) return "it has started another process";
    if (t->next && t->next->tid < t->tid) return "it has used up the ids of threads";
    if (t->state != BLOCKED || !call->is_open || call->continuation || call->fifo.is_open ||
        call->disk.state != UNASKED || pending_signals(t))
      return "a thread is busy";
  }
  return check_settings(threads);
}

static void save_thread(Thread *t) {
  static SavedThread saved;
  saved = (SavedThread){.thread = *t};
  for (size_t i = 0; i < COUNT(register_sets); i++) {
    struct iovec set = {saved.sets[i].bytes, sizeof saved.sets[i].bytes};
    if (ptrace(PTRACE_GETREGSET, t->tid, register_sets[i], &set)) fail("read the registers");
    saved.sets[i].length = set.iov_len;
  }
  ptrace(PTRACE_GETSIGMASK, t->tid, sizeof saved.mask, &saved.mask);
  syscall(SYS_get_robust_list, t->tid, &saved.robust_head, &saved.robust_bytes);
  sscanf(read_proc(t, "comm"), "%15[^\n]", saved.name);
  attempt(t, (Request){SYS_sigaltstack, {0, SCRATCH_ADDRESS}});
  memcpy(&saved.signal_stack, page->scratch, sizeof saved.signal_stack);
  put(&saved, sizeof saved);
}

static void save_header(Thread *first) {
  static Header header;
  header = (Header){.process = *first->process};
  for (const Thread *t = threads; t; t = t->next) header.thread_count++;
  for (u64 signal = 1; signal <= LAST_SIGNAL; signal++) {
    attempt(first, (Request){SYS_rt_sigaction, {signal, 0, SCRATCH_ADDRESS, sizeof(u64)}});
    memcpy(header.actions[signal], page->scratch, sizeof *header.actions);
  }
  header.program_break = attempt(first, (Request){SYS_brk, {0}});
  read_proc_link(first, "exe", header.program);
  read_proc_link(first, "cwd", header.directory);
  put(&header, sizeof header);
}

/* The process can go on afterwards. */
const char *save_process() {
  forget_gone_threads();
  const char *why_not = check_threads();
  if (why_not) return why_not;
  save_header(threads);
  if ((why_not = save_descriptors(threads)) || (why_not = save_memory(threads))) return why_not;
  for (Thread *t = threads; t; t = t->next) save_thread(t);
  save_named_files();
  put(page, sizeof *page);
  put(__start_kept, (u64)__stop_kept - (u64)__start_kept);
  return nullptr;
}

/* Ids rise by one in a PID namespace, so no privilege is needed to choose the next. */
static Thread *create_thread(Thread *first, pid_t last, pid_t tid) {
  while (++last < tid) {
    pid_t unused = fork();
    if (unused == 0) _exit(0);
    waitpid(unused, nullptr, 0);
  }
  if (RUN(first, clone, THREAD_FLAGS, first->regs.SP) != tid) fail("give a thread its id");
  waitpid(tid, nullptr, __WALL);
  return add_thread(tid, first->process);
}

/* Afterwards it is stopped at the call at which it was saved. */
static void restore_thread(Thread *t, SavedThread *saved) {
  Thread *old = &saved->thread;
  t->regs = old->regs;
  RUN(t, set_tid_address, old->exit_word);
  if (saved->robust_head) RUN(t, set_robust_list, saved->robust_head, saved->robust_bytes);
  RUN(t, prctl, PR_SET_NAME, in_scratch(saved->name, sizeof saved->name));
  RUN(t, sigaltstack, in_scratch(&saved->signal_stack, sizeof saved->signal_stack));
  for (size_t i = 0; i < COUNT(register_sets); i++) {
    struct iovec set = {saved->sets[i].bytes, saved->sets[i].length};
    if (ptrace(PTRACE_SETREGSET, t->tid, register_sets[i], &set)) fail("set the registers");
  }
  return_to_call(t);
  /* arm64 ignores x7 at the entry and the exit of a call, so it is set at the filter's stop. */
  set_registers(t, &t->regs);
  ptrace(PTRACE_SETSIGMASK, t->tid, sizeof saved->mask, &saved->mask);
  /* Its handler runs again, and borrows the new descriptors. */
  if (old->awaited.length > 0) old->state = READY;
  old->awaited = (Buffer){};
  old->process = t->process;
  old->next = t->next;
  old->core = t->core;
  *t = *old;
}

/* The first thread comes last, because it creates the others. */
static void restore_threads(Thread *first, int count) {
  static SavedThread of_first, saved;
  get(&of_first, sizeof of_first);
  for (pid_t last = first->tid; --count > 0; last = saved.thread.tid) {
    get(&saved, sizeof saved);
    restore_thread(create_thread(first, last, saved.thread.tid), &saved);
  }
  restore_thread(first, &of_first);
}

void restore_process(char **words, char **variables) {
  static Header header;
  get(&header, sizeof header);
  raise_descriptor_limit();
  create_descriptors();
  words[0] = header.program;
  Process *p = launch(words, variables, inherit_descriptors);
  Thread *first = threads;
  for (int status = 0; status >> 16 != PTRACE_EVENT_EXEC;)
    if ((status = next_stop(first, PTRACE_CONT)) == ENDED) fail("restore the descriptors");
  on_exec(first);
  header.process.pidfd = p->pidfd;
  *p = header.process;
  RUN(first, brk, header.program_break);
  restore_memory(first);
  finish_descriptors(first);
  RUN(first, chdir, in_scratch(header.directory, strlen(header.directory) + 1));
  for (u64 signal = 1; signal <= LAST_SIGNAL; signal++) {
    u64 action = in_scratch(header.actions[signal], sizeof *header.actions);
    if (header.actions[signal][0]) RUN(first, rt_sigaction, signal, action, 0, sizeof(u64));
  }
  restore_threads(first, header.thread_count);
  restore_named_files();
  get(page, sizeof *page);
  get(__start_kept, (u64)__stop_kept - (u64)__start_kept);
}
