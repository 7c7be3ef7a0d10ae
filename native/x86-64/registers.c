/* The registers and instructions of a stopped thread on x86-64. */
#include "../supervisor.h"

#define CODE_SEGMENT_64 0x33

void get_registers(const Thread *t, Registers *r) { ptrace(PTRACE_GETREGS, t->tid, 0, r); }

void set_registers(const Thread *t, const Registers *r) { ptrace(PTRACE_SETREGS, t->tid, 0, r); }

bool is_64_bit(const Thread *t) { return t->regs.cs == CODE_SEGMENT_64; }

bool poke_code(const Thread *t, u64 address, const void *from, size_t length) {
  return poke(t, address, from, length);
}

int step_instruction(Thread *t) { return next_stop(t, PTRACE_SINGLESTEP); }

/* Call 34 is pause. */
__asm__(".section .rodata\n"
        "caller_start: call *caller_end(%rip)\n"
        "  lea caller_end+16(%rip), %rdi\n"
        "  call *caller_end+8(%rip)\n"
        "1: mov $34, %eax\n"
        "  syscall\n"
        "  jmp 1b\n"
        "caller_end:\n"
        ".globl caller_start, caller_end\n"
        ".hidden caller_start, caller_end\n"
        ".previous");
