/* The handlers of system calls. Each file has one family, and table.c lists them all. */
#pragma once
#include "../supervisor.h"

/* table.c */
typedef enum { UNKNOWN, EMULATED, PASSED, SKIPPED, ABSENT, REFUSED } Class;
typedef struct {
  Class class;
  const char *name;
  Handler *handler;
} SystemCall;
/* No call has a higher number. */
#define MOST_CALLS 512
extern const SystemCall system_calls[MOST_CALLS];

/* filter.c */
bool install_filter();

/* dispatch.c */
Handler dispatch, refuse;
Handler *handler_of(long number);
const char *call_name(long number);
void print_calls();
Progress respond(Thread *t, long result);
Progress respond_with(Thread *t, u64 address, const void *value, size_t size);

/* ../files/inodes.c */
/* What the supervisor knows of a file. At most one of the pointers is set. */
typedef struct {
  u64 device, inode;
  /* The number that the program sees; 0 until it asks. */
  u64 number;
  /* By the wall clock. Each is NEVER until the trial sets it. */
  Nanos modified, changed, accessed;
  /* Its last link is gone, so the kernel may give its inode to a new file. */
  bool is_removed;
  /* Its time is the same on every host. */
  bool is_library;
  /* It is in the list of loaded files. */
  bool is_recorded;
  /* It was created or written since it was last closed. */
  bool is_written;
  struct Shadow *shadow;
  struct Socket *socket;
  struct Timer *timer;
  struct SignalFile *signals;
  bool is_unbound_udp, is_output;
} Inode;
void reset_inode(Inode *inode);
Inode *inode_for(const struct stat *file);
Inode *inode_of(int own);
u64 visible_number(Inode *inode);

/* time.c */
Handler on_clock_gettime, on_clock_getres, on_gettimeofday, on_time, on_sleep, on_yield;
Handler on_adjtimex, try_later;
Nanos read_time(Thread *t, u64 address, Nanos unit);
bool write_time(Thread *t, u64 address, Nanos time, Nanos unit);
Nanos clock_value(int clock);
void set_timeout(Thread *t, Nanos timeout);
void set_deadline(Thread *t, Nanos time, int clock);
static inline bool is_due(const Thread *t) { return page->now >= t->deadline; }
void set_wall_offset(Nanos offset);

/* timers.c */
Handler on_alarm, on_itimer, on_timerfd_create, on_timerfd, on_timer_create, on_timer;
Progress read_timer(Thread *t, int own, struct Timer *timer);
void delete_posix_timers(const Process *p);
Nanos fire_timers();

/* futex.c */
Handler on_futex;
int wake_futex(const Process *p, u64 address, uint32_t bits, int most);
void wake_abandoned_waiters();

/* poll.c */
Handler on_epoll_wait, on_poll, on_select;
Progress wait_for(Thread *t, int own, short events);
Progress when_ready(Thread *t, int own, short events);
bool is_blocking(const Thread *t, int own);
Nanos timeout_of(int own, short events);

/* transfer.c */
Handler on_read, on_write, on_splice;

/* signals.c */
#define SIGNAL_BIT(signal) (1UL << ((signal)-1))
Handler on_kill, on_signal_wait, on_segv_action, on_signalfd;
Progress read_signal(Thread *t, int own, struct SignalFile *file);
void notice_signals(const Process *p, pid_t tid);
bool is_interrupted(Thread *t, u64 mask_address);
u64 pending_signals(const Thread *t);
bool catches(const Thread *t, int signal);

/* processes.c */
Handler on_wait, on_exit_call, on_set_tid_address;

/* ids.c */
Handler on_get_id, on_get_ids, on_set_id, on_set_two_ids, on_set_three_ids;
Handler on_getgroups, on_setgroups, on_peer_credentials;

/* host.c */
Handler on_getrandom, on_getaffinity, on_getcpu, on_getrusage, on_times, on_sysinfo, on_uname;
void seed_entropy(u64 seed);
void stir_entropy(const void *bytes, size_t length);
u64 next_entropy();
long fill_randomly(Thread *t, u64 address, size_t length);
