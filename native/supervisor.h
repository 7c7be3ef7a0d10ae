/*
 * The supervisor runs a Linux program on a virtual clock, one thread at a time. A seccomp
 * filter stops a thread at each system call that can block, or whose result depends on the time,
 * chance or the host. No thread blocks in the kernel: it stays stopped until its call can complete.
 * README.md explains the method.
 */
#pragma once
#include "architecture.h"
#include "link.h"
#include "page.h"
#include <sys/ptrace.h>
#include <sys/wait.h>

/*
 * After DONE the thread continues. The kernel then runs its call, unless `respond` or `perform` has
 * completed it. After WAITS the handler is called again at the thread's deadline, when a descriptor
 * that it awaits is ready, or when a signal may have come.
 */
typedef enum { WAITS, DONE } Progress;
typedef Progress Handler(Thread *t);

#define MOST_GROUPS 64
/* In a call that sets ids, the id that is to stay as it is. */
#define UNCHANGED_ID (~0U)

/* The emulated ids of a thread: the real, the effective and the saved one, and its other groups. */
typedef struct {
  unsigned users[3], groups[3], other_count, others[MOST_GROUPS];
} Ids;

typedef struct {
  unsigned user, group;
} Owner;

/* Neither a Process nor a Thread is freed, so a pointer to one stays valid. */
typedef struct Process {
  pid_t pid;
  int pidfd;
  bool has_ended, is_jvm;
  Nanos cpu_time;
  /* Its CPU time on the host, at the last tick of the watchdog that found it running. */
  Nanos host_cpu_time;
  struct Process *parent;
  /* The thread that waits in vfork until this process ends or calls execve. */
  Thread *vforker;
  /* The program's action for SIGSEGV, in the kernel's layout. */
  u64 segv_action[4];
} Process;

/* The call at which a thread is stopped. It is reset for each call. */
typedef struct {
  /* Its handler has not returned DONE yet. */
  bool is_open;
  /* Its handler has returned WAITS before. */
  bool is_retry;
  /* It is on a file, and takes no time. A longer search path then shifts nothing. */
  bool is_free;
  /* It waits for `hold_writes`. */
  bool is_held;
  /* The thread's deadline moves when the wall clock jumps. */
  bool follows_wall;
  /* How it waits. It POLLS if it keeps waiting for next to nothing, or is parked in a spin loop. */
  enum { RESTS, POLLS, IS_PREEMPTED } wait;
  /* The bytes that a blocking transfer has moved so far. */
  size_t moved;
  /* `address` is 0 unless it is queued. Waiters wake in the order of `turn`. */
  struct {
    u64 address, turn;
    uint32_t bits;
    bool is_shared;
  } futex;
  /* The descriptor that a blocking open returns once the FIFO has a writer. */
  struct {
    bool is_open;
    int fd;
  } fifo;
  /* Its question to the simulated disk, and the errno of the response. */
  struct {
    enum { UNASKED, ASKED, ANSWERED } state;
    int error;
  } disk;
  /* If set, it takes the place of the call's handler. */
  Handler *continuation;
} Call;

struct Thread {
  pid_t tid;
  Process *process;
  Thread *next;
  enum { READY, BLOCKED, GONE } state;
  /* While BLOCKED, what makes it READY. `awaited` has pollfds of duplicates, which it owns. */
  Nanos deadline;
  Buffer awaited;
  Call call;
  Registers regs;
  /* A signal may be pending. */
  bool is_signalled;
  /* The signal to deliver when it continues. */
  int signal;
  /* The word that the kernel clears when the thread ends. */
  u64 exit_word;
  /* Its consecutive waits that were next to nothing. */
  int short_waits;
  Nanos cpu_time;
  /* Its time of running or spinning, of which older parts count less. */
  Nanos recent_work;
  /* It does not run before then, although it is READY. */
  Nanos stalled_until;
  /* The host's core to which it is pinned, or -1. */
  int core;
  Ids ids;
};

extern Page *page;
#define SCRATCH_ADDRESS (PAGE_ADDRESS + offsetof(Page, scratch))

/* isolate.c */
void unshare_with_power(int kinds);
void enter_namespaces();
void add_mount(const char *source, const char *target, const char *type, const char *options,
               MountFlags flags);
void enter_root(const char *root, const char *directory, const char *host_name);
bool drop_capabilities();

/* layers.c */
int try_layers(const char *folder);
bool is_opaque(const char *folder);

/* launcher.c */
void serve_as_launcher();

/* launch.c */
void set_user(uid_t user, gid_t group);
void raise_descriptor_limit();
Process *launch_writing_to(int output, char **words, char **variables, void (*inherit)());
Process *launch(char **words, char **variables, void (*inherit)());

/* health-check.c */
void start_health_check(const char *texts, size_t length, char **variables);
bool report_health_check(const Process *ended, int code);

/* calls/ids.c */
extern bool has_emulated_ids;
/* Those of each program that the supervisor starts. */
extern Ids first_ids;
void emulate_ids(const char *numbers, size_t length);
Owner owner_of_thread(const Thread *t);
bool is_in_group(const Thread *t, unsigned group);
void take_ids_of_program(Thread *t, int program);

/* threads.c */
/* In the order of creation. Those that are GONE stay until `forget_gone_threads`. */
extern Thread *threads;
/* Of the first process; -1 while it runs. */
extern int exit_code;
Thread *add_thread(pid_t tid, Process *process);
Thread *add_process(pid_t pid, Process *parent);
void forget_gone_threads();
void release_awaited(Thread *t);
void await_end(Process *p);
void after_ends();
void on_clone(Thread *t, int event);
void on_exec(Thread *t);
#define ENDED (-1)
int next_stop(Thread *t, enum __ptrace_request request);

/* scheduler.c */
extern FILE *trace;
void seed_scheduler(u64 seed);
void prefer(Thread *t);
void yield_to_simulation();
bool run_ready_thread();
Nanos run_until(Nanos limit);

/* stalls.c */
typedef struct {
  Nanos until, longest;
  uint32_t one_in, seed;
  /* The start of the threads' names. */
  char name[16];
} Stalls;
void set_stalls(const void *bytes);
bool begins_stall(Thread *t);

/* stacks.c */
Thread *thread_of_process(pid_t pid);
Thread *thread_with_id(pid_t tid);
void report_mappings();
void execute_in(pid_t id, const void *arguments, size_t length);
void hold_writes();
bool must_hold(const Thread *t);

/* watchdog.c */
void start_watchdog();
void reset_watchdog();
bool needs_inspection(Thread *t);
int inspect(Thread *t);
void forget_preemptions();

/* activity.c */
typedef struct {
  Nanos busy, idle;
} Activity;
void count_work(Thread *t, Nanos time);
void count_slice(Thread *t, Nanos time);
void pass_time(Nanos until);
Activity take_activity();
void set_cpu_limit(Nanos limit);
void count_cpu(Nanos time);
void report_busiest();

/* spin.c */
bool is_spinning(Thread *t, int *stop);

/* cores.c */
void release_core();
void share_core(Thread *t);

/* tracee.c */
/* A system call's number and arguments. */
typedef struct {
  long number;
  u64 args[6];
} Request;
static inline long number_of(const Thread *t) { return (long)t->regs.CALL; }
Request request_of(const Thread *t);
static inline u64 arg(const Thread *t, int index) { return request_of(t).args[index]; }
bool peek(const Thread *t, u64 address, void *to, size_t length);
bool poke(const Thread *t, u64 address, const void *from, size_t length);
void peek_text(const Thread *t, u64 address, char *to, size_t room);
int borrow(const Thread *t, u64 fd);
const char *read_proc(const Thread *t, const char *name);
long perform(Thread *t, const Request *instead);
void perform_exec(Thread *t, const Request *instead);
void return_to_call(Thread *t);
long attempt(Thread *t, Request request);
long inject(Thread *t, u64 site, Request request);

/* image.c */
void create_page();
u64 syscall_site();
void prepare_image(Thread *t);
Nanos read_counter();
bool emulate_instruction(Thread *t);
