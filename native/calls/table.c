/* Which system calls stop a thread, and the seccomp filter that follows from that. */
#include "../network/network.h"
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

/* Headers before Linux 5.16 lack it. */
#define FUTEX_WAITV 449

static Handler *const handlers[] = {
    [SYS_clock_gettime] = on_clock_gettime,
    [SYS_clock_getres] = on_clock_getres,
    [SYS_gettimeofday] = on_gettimeofday,
    [SYS_time] = on_time,
    [SYS_nanosleep] = on_sleep,
    [SYS_clock_nanosleep] = on_sleep,
    [SYS_sched_yield] = on_yield,
    [SYS_alarm] = on_alarm,
    [SYS_setitimer] = on_itimer,
    [SYS_getitimer] = on_itimer,
    [SYS_timerfd_create] = on_timerfd_create,
    [SYS_timerfd_settime] = on_timerfd,
    [SYS_timerfd_gettime] = on_timerfd,
    [SYS_timer_create] = on_timer_create,
    [SYS_timer_settime] = on_timer,
    [SYS_timer_gettime] = on_timer,
    [SYS_timer_delete] = on_timer,
    [SYS_futex] = on_futex,
    [SYS_epoll_wait] = on_epoll_wait,
    [SYS_epoll_pwait] = on_epoll_wait,
    [SYS_epoll_pwait2] = on_epoll_wait,
    [SYS_poll] = on_poll,
    [SYS_ppoll] = on_poll,
    [SYS_select] = on_select,
    [SYS_pselect6] = on_select,
    [SYS_read] = on_read,
    [SYS_readv] = on_read,
    [SYS_recvfrom] = on_read,
    [SYS_recvmsg] = on_read,
    [SYS_write] = on_write,
    [SYS_writev] = on_write,
    [SYS_sendto] = on_write,
    [SYS_sendmsg] = on_write,
    [SYS_sendfile] = on_write,
    [SYS_splice] = on_splice,
    [SYS_kill] = on_kill,
    [SYS_tkill] = on_kill,
    [SYS_tgkill] = on_kill,
    [SYS_rt_sigqueueinfo] = on_kill,
    [SYS_rt_tgsigqueueinfo] = on_kill,
    [SYS_pause] = on_signal_wait,
    [SYS_rt_sigsuspend] = on_signal_wait,
    [SYS_rt_sigtimedwait] = on_signal_wait,
    [SYS_rt_sigaction] = on_segv_action,
    [SYS_signalfd4] = on_signalfd,
    [SYS_wait4] = on_wait,
    [SYS_waitid] = on_wait,
    [SYS_exit] = on_exit_call,
    [SYS_exit_group] = on_exit_call,
    [SYS_set_tid_address] = on_set_tid_address,
    [SYS_getrandom] = on_getrandom,
    [SYS_sched_getaffinity] = on_getaffinity,
    [SYS_getcpu] = on_getcpu,
    [SYS_getrusage] = on_getrusage,
    [SYS_times] = on_times,
    [SYS_sysinfo] = on_sysinfo,
    [SYS_uname] = on_uname,
    [SYS_open] = on_open,
    [SYS_openat] = on_open,
    [SYS_stat] = on_stat,
    [SYS_lstat] = on_stat,
    [SYS_fstat] = on_stat,
    [SYS_newfstatat] = on_stat,
    [SYS_statx] = on_statx,
    [SYS_statfs] = on_statfs,
    [SYS_fstatfs] = on_statfs,
    [SYS_unlink] = on_remove,
    [SYS_unlinkat] = on_remove,
    [SYS_rmdir] = on_remove,
    [SYS_rename] = on_remove,
    [SYS_renameat] = on_remove,
    [SYS_renameat2] = on_remove,
    [SYS_flock] = on_lock,
    [SYS_fcntl] = on_lock,
    [SYS_getdents64] = on_getdents,
    [SYS_socket] = on_socket,
    [SYS_bind] = on_bind,
    [SYS_listen] = on_listen,
    [SYS_connect] = on_connect,
    [SYS_accept] = on_accept,
    [SYS_accept4] = on_accept,
    [SYS_getsockname] = on_socket_name,
    [SYS_getpeername] = on_socket_name,
    [SYS_getsockopt] = on_getsockopt,
    [SYS_setsockopt] = on_setsockopt,
};

/* These stop only if an argument has one of two values. */
static const struct {
  unsigned number, argument, values[2];
} conditional[] = {
    {SYS_rt_sigaction, 0, {SIGSEGV, SIGSEGV}},
    {SYS_fcntl, 1, {F_SETLKW, F_OFD_SETLKW}},
};

/* These fail as on a kernel without them, and programs then use older calls. */
static const unsigned absent[] = {SYS_rseq,     SYS_clone3,     SYS_io_uring_setup,
                                  SYS_io_setup, SYS_pidfd_open, FUTEX_WAITV};

/* These succeed without effect. A trial's files need not survive the host. */
static const unsigned skipped[] = {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_sched_setaffinity};

Progress dispatch(Thread *t) {
  size_t number = number_of(t);
  /* The program may have a filter of its own. */
  return number < COUNT(handlers) && handlers[number] ? handlers[number](t) : DONE;
}

/* Skips the thread's call, and gives it this result. */
Progress respond(Thread *t, long result) {
  Registers changed = t->regs;
  changed.orig_rax = -1;
  changed.rax = result;
  ptrace(PTRACE_SETREGS, t->tid, 0, &changed);
  return DONE;
}

/* For a call that writes `value` to `address` and returns 0. */
Progress respond_with(Thread *t, u64 address, const void *value, size_t size) {
  return respond(t, poke(t, address, value, size) ? 0 : -EFAULT);
}

#define LOAD(offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset)
#define JUMP(value, if_equal, otherwise)                                                           \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, if_equal, otherwise)
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)

static void add_rule(Buffer *code, unsigned number, unsigned action) {
  const struct sock_filter rule[] = {JUMP(number, 0, 1), RETURN(action)};
  append(code, rule, sizeof rule);
}

/* It is no security boundary, so it does not check the architecture. */
bool install_filter(void) {
  static Buffer code;
  const struct sock_filter first = LOAD(offsetof(struct seccomp_data, nr));
  const struct sock_filter last = RETURN(SECCOMP_RET_ALLOW);
  append(&code, &first, sizeof first);
  for (size_t i = 0; i < COUNT(conditional); i++) {
    const struct sock_filter rule[] = {
        JUMP(conditional[i].number, 0, 5),
        LOAD(offsetof(struct seccomp_data, args) + conditional[i].argument * sizeof(u64)),
        JUMP(conditional[i].values[0], 1, 0),
        JUMP(conditional[i].values[1], 0, 1),
        RETURN(SECCOMP_RET_TRACE),
        RETURN(SECCOMP_RET_ALLOW),
    };
    append(&code, rule, sizeof rule);
  }
  for (size_t i = 0; i < COUNT(handlers); i++)
    if (handlers[i]) add_rule(&code, i, SECCOMP_RET_TRACE);
  for (size_t i = 0; i < COUNT(absent); i++) add_rule(&code, absent[i], SECCOMP_RET_ERRNO | ENOSYS);
  for (size_t i = 0; i < COUNT(skipped); i++) add_rule(&code, skipped[i], SECCOMP_RET_ERRNO);
  append(&code, &last, sizeof last);
  struct sock_fprog program = {code.length / sizeof last, (struct sock_filter *)code.bytes};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) ==
             0;
}
