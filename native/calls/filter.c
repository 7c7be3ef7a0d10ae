/* The seccomp filter that follows from the table of system calls. */
#include "../snapshot/snapshot.h"
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>

/* These stop only if the masked argument has one of two values. */
static const struct {
  unsigned number, argument, mask, values[2];
} conditional[] = {
    {SYS_rt_sigaction, 0, ~0U, {SIGSEGV, SIGSEGV}},
    {SYS_fcntl, 1, ~0U, {F_SETLKW, F_OFD_SETLKW}},
    {SYS_mmap, 3, MAP_TYPE | MAP_ANONYMOUS, {MAP_SHARED, MAP_SHARED_VALIDATE}},
};

#define LOAD(offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset)
#define JUMP(value, if_equal, otherwise)                                                           \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, if_equal, otherwise)
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)

static unsigned action_of(unsigned number) {
  switch (number < MOST_CALLS ? system_calls[number].class : UNKNOWN) {
  case PASSED:
    return must_note_call(number) || handler_of(number) ? SECCOMP_RET_TRACE : SECCOMP_RET_ALLOW;
  case SKIPPED: return SECCOMP_RET_ERRNO;
  case ABSENT: return SECCOMP_RET_ERRNO | ENOSYS;
  default: return SECCOMP_RET_TRACE;
  }
}

/* Call it after `drop_capabilities`. */
bool install_filter() {
  static Buffer code;
  /* The calls of 32-bit code have other numbers. */
  const struct sock_filter first[] = {
      LOAD(offsetof(struct seccomp_data, arch)),
      JUMP(FILTER_ARCHITECTURE, 1, 0),
      RETURN(SECCOMP_RET_ERRNO | ENOSYS),
      LOAD(offsetof(struct seccomp_data, nr)),
  };
  const struct sock_filter last = RETURN(action_of(MOST_CALLS));
  append(&code, first, sizeof first);
  for (size_t i = 0; i < COUNT(conditional); i++) {
    const struct sock_filter rule[] = {
        JUMP(conditional[i].number, 0, 6),
        LOAD(offsetof(struct seccomp_data, args) + conditional[i].argument * sizeof(u64)),
        BPF_STMT(BPF_ALU | BPF_AND | BPF_K, conditional[i].mask),
        JUMP(conditional[i].values[0], 1, 0),
        JUMP(conditional[i].values[1], 0, 1),
        RETURN(SECCOMP_RET_TRACE),
        RETURN(SECCOMP_RET_ALLOW),
    };
    append(&code, rule, sizeof rule);
  }
  /* One rule for each range of numbers with the same action. */
  for (unsigned number = 0; number < MOST_CALLS; number++) {
    const struct sock_filter rule[] = {BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, number, 1, 0),
                                       RETURN(action_of(number))};
    if (action_of(number) != action_of(number + 1)) append(&code, rule, sizeof rule);
  }
  append(&code, &last, sizeof last);
  struct sock_fprog program = {code.length / sizeof last, (struct sock_filter *)code.bytes};
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) ==
         0;
}
