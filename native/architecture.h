/*
 * What each architecture's folder provides. Its machine.h has the types and constants:
 *
 * - `Registers`, with the fields PC, SP and FLAGS; CALL, the system call that the thread is in, or
 *   -1; NUMBER and ARGUMENTS, which the instruction SYSCALL reads; and RESULT. Some may share a
 *   register, so a result is never stored into a thread's `regs`.
 * - `FloatRegisters`, and OTHER_REGISTERS: the sets that a snapshot needs besides `Registers`.
 * - OWN_CALLS: the rows of calls/table.c that only this architecture has.
 *
 * Its program.h is for the code that runs inside a program, and vdso.map has the vDSO's version.
 */
#pragma once
#if defined(__x86_64__)
#include "x86-64/machine.h"
#elif defined(__aarch64__)
#include "arm64/machine.h"
#else
#error "The supervisor needs x86-64 or arm64."
#endif

typedef struct Thread Thread;

/* registers.c */
void get_registers(const Thread *t, Registers *r);
void set_registers(const Thread *t, const Registers *r);
bool is_64_bit(const Thread *t);
/* Like `poke`, for bytes that the thread will execute. */
bool poke_code(const Thread *t, u64 address, const void *from, size_t length);
/* Runs one instruction, and returns what `next_stop` does. */
int step_instruction(Thread *t);
/*
 * Code for `first(); second(text);` that then waits for ever. It finds the addresses of the two
 * functions, and then the text, directly after its end.
 */
extern const char caller_start[] HIDDEN, caller_end[] HIDDEN;

/* processor.c */
/* Call it before execve. It makes reads of the time counter stop. Returns false on an error. */
bool trap_counter();
/* Call it after execve, with the address of a SYSCALL. It turns off what cannot be repeated. */
void limit_processor(Thread *t, u64 site);
/* The value that a program sees for an entry of its auxiliary vector. */
u64 visible_auxiliary(u64 type, u64 value);
/* Completes a trapped instruction in the thread's `regs`. Returns false for any other. */
bool complete_instruction(Thread *t);
/* Call it before a thread runs. It may give the supervisor the program's traps, for speed. */
void share_traps();
/* Call it in a child that runs a program of the host, which would inherit the traps and crash. */
void drop_traps();
