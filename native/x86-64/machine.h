/* The types and constants of x86-64. ../architecture.h describes them. */
#pragma once
#include "../base.h"
#include <elf.h>
#include <linux/audit.h>
#include <sys/user.h>

#define MACHINE_NAME "x86_64"
#define FILTER_ARCHITECTURE AUDIT_ARCH_X86_64
#define SYSCALL "\x0f\x05"
/* The argument of clone with the word that the kernel clears when the child ends. */
#define CLONE_EXIT_WORD 3

typedef struct user_regs_struct Registers;
#define PC rip
#define SP rsp
#define FLAGS eflags
#define CALL orig_rax
#define NUMBER rax
#define ARGUMENTS(r) &(r)->rdi, &(r)->rsi, &(r)->rdx, &(r)->r10, &(r)->r8, &(r)->r9
#define RESULT rax

typedef struct user_fpregs_struct FloatRegisters;
#define OTHER_REGISTERS NT_X86_XSTATE

/* In groups as in calls/table.c. */
/* clang-format off */
#define OWN_CALLS                                                                                  \
    EMULATE(time, on_time), EMULATE(alarm, on_alarm), EMULATE(pause, on_signal_wait),              \
    EMULATE(epoll_wait, on_epoll_wait), EMULATE(poll, on_poll), EMULATE(select, on_select),        \
    EMULATE(open, on_open), EMULATE(creat, on_open), EMULATE(stat, on_stat),                       \
    EMULATE(lstat, on_stat), EMULATE(access, on_access), EMULATE(chmod, on_change),                \
    EMULATE(chown, on_change), EMULATE(lchown, on_change), EMULATE(utime, on_change),              \
    EMULATE(utimes, on_change), EMULATE(futimesat, on_change), EMULATE(mkdir, on_change),          \
    EMULATE(mknod, on_change), EMULATE(symlink, on_change), EMULATE(link, on_change),              \
    EMULATE(unlink, on_change), EMULATE(rmdir, on_change), EMULATE(rename, on_change),             \
                                                                                                   \
    PASS(dup2), PASS(pipe), PASS(eventfd), PASS(epoll_create), PASS(inotify_init), PASS(readlink), \
    PASS(getdents), PASS(fork), PASS(vfork), PASS(getpgrp), PASS(arch_prctl), PASS(modify_ldt),    \
    PASS(get_thread_area), PASS(set_thread_area),                                                  \
                                                                                                   \
    LACK(signalfd), LACK(uselib), LACK(ustat), LACK(sysfs), LACK(_sysctl), LACK(create_module),    \
    LACK(get_kernel_syms), LACK(query_module), LACK(getpmsg), LACK(putpmsg), LACK(afs_syscall),    \
    LACK(tuxcall), LACK(security), LACK(vserver), LACK(epoll_ctl_old), LACK(epoll_wait_old),       \
                                                                                                   \
    REFUSE(iopl), REFUSE(ioperm),                                                                  \
                                                                                                   \
    NEWER(uretprobe, 335), NEWER(uprobe, 336),
/* clang-format on */

/* cpuid.c */
void emulate_cpuid(Registers *r);
