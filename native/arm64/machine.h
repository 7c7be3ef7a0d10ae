/* The types and constants of arm64. ../architecture.h describes them. */
#pragma once
#include "../base.h"
#include <elf.h>
#include <linux/audit.h>
#include <sys/user.h>

#define MACHINE_NAME "aarch64"
#define FILTER_ARCHITECTURE AUDIT_ARCH_AARCH64
#define SYSCALL "\x01\x00\x00\xd4"
/* The argument of clone with the word that the kernel clears when the child ends. */
#define CLONE_EXIT_WORD 4

/* The kernel keeps `call` in a set of its own. */
typedef struct {
  unsigned long long x[31], sp, pc, pstate, call;
} Registers;
#define PC pc
#define SP sp
#define FLAGS pstate
#define CALL call
#define NUMBER x[8]
#define ARGUMENTS(r) &(r)->x[0], &(r)->x[1], &(r)->x[2], &(r)->x[3], &(r)->x[4], &(r)->x[5]
#define RESULT x[0]

typedef struct user_fpsimd_struct FloatRegisters;
/* A program is not told of SVE, so it has no wider registers. */
#define OTHER_REGISTERS NT_PRFPREG, NT_ARM_TLS

/* Every call of arm64 exists on x86-64 too. */
#define OWN_CALLS

/* Unused numbers for calls that only x86-64 has, so that the handlers that name them compile. */
/* clang-format off */
enum {
  SYS_access = 340, SYS_chmod, SYS_chown, SYS_creat, SYS_epoll_wait, SYS_futimesat, SYS_lchown,
  SYS_link, SYS_mkdir, SYS_mknod, SYS_open, SYS_readlink, SYS_rename, SYS_rmdir, SYS_select,
  SYS_symlink, SYS_unlink, SYS_utime, SYS_utimes,
};
/* clang-format on */

/* The program counter moves on, as after an instruction that is no branch. */
void skip_instruction(Registers *r);
