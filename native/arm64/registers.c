/*
 * The registers and instructions of a stopped thread on arm64. At the entry and the exit of a call,
 * the kernel shows a flag in place of x7, and ignores a new value. At the filter's stop, x7 is the
 * program's own.
 */
#include "../supervisor.h"
#include <sys/uio.h>

#define INSTRUCTION_BYTES 4
#define BRANCH_TYPE (3UL << 10)
/* Register 31 is the stack pointer in an address, and zero elsewhere. */
#define NO_REGISTER 31

/* Returns how many bytes the set has. */
static size_t transfer(const Thread *t, enum __ptrace_request request, long set, const void *bytes,
                       size_t length) {
  struct iovec part = {(void *)bytes, length};
  ptrace(request, t->tid, set, &part);
  return part.iov_len;
}

void get_registers(const Thread *t, Registers *r) {
  int call = -1;
  transfer(t, PTRACE_GETREGSET, NT_PRSTATUS, r, offsetof(Registers, call));
  transfer(t, PTRACE_GETREGSET, NT_ARM_SYSTEM_CALL, &call, sizeof call);
  r->call = call;
}

void set_registers(const Thread *t, const Registers *r) {
  transfer(t, PTRACE_SETREGSET, NT_PRSTATUS, r, offsetof(Registers, call));
  transfer(t, PTRACE_SETREGSET, NT_ARM_SYSTEM_CALL, &(int){(int)r->call}, sizeof(int));
}

bool is_64_bit(const Thread *t) {
  const size_t whole = offsetof(Registers, call);
  return transfer(t, PTRACE_GETREGSET, NT_PRSTATUS, &(Registers){}, whole) == whole;
}

/* Unlike `poke`, a write to this file updates the processor's cache of instructions. */
bool poke_code(const Thread *t, u64 address, const void *from, size_t length) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/mem", t->tid);
  SCOPED_FD memory = open(path, O_WRONLY);
  return pwrite(memory, from, length, (off_t)address) == (ssize_t)length;
}

void skip_instruction(Registers *r) {
  r->pc += INSTRUCTION_BYTES;
  r->pstate &= ~BRANCH_TYPE;
}

/*
 * An exclusive store (STXR, STXP and their variants) fails after any stop, so stepping would never
 * leave its loop. No other thread has run since the exclusive load, so the store is right to
 * succeed. Returns false for another instruction, and for a store that faults.
 */
static bool store_exclusively(const Thread *t, Registers *r, uint32_t code) {
  bool is_pair = code >> 21 & 1;
  unsigned size = 1U << (code >> 30), status = code >> 16 & 31, base = code >> 5 & 31;
  /* A pair of smaller values encodes CASP. */
  if ((code & 0x3fc00000) != 0x08000000 || (is_pair && size < sizeof(uint32_t))) return false;
  const unsigned sources[] = {code & 31, code >> 10 & 31};
  char bytes[2 * sizeof(u64)] = {};
  size_t length = 0;
  for (int i = 0; i <= is_pair; i++, length += size)
    if (sources[i] != NO_REGISTER) memcpy(bytes + length, &r->x[sources[i]], size);
  if (!poke(t, base == NO_REGISTER ? r->sp : r->x[base], bytes, length)) return false;
  if (status != NO_REGISTER) r->x[status] = 0;
  return true;
}

int step_instruction(Thread *t) {
  Registers r;
  uint32_t code = 0;
  get_registers(t, &r);
  peek(t, r.pc, &code, sizeof code);
  if (!store_exclusively(t, &r, code)) return next_stop(t, PTRACE_SINGLESTEP);
  skip_instruction(&r);
  set_registers(t, &r);
  return W_STOPCODE(SIGTRAP);
}

/* Call 73 is ppoll. */
__asm__(".section .rodata\n"
        ".balign 8\n"
        "caller_start: ldr x16, 2f\n"
        "  blr x16\n"
        "  adr x0, 2f + 16\n"
        "  ldr x16, 2f + 8\n"
        "  blr x16\n"
        "1: mov x0, 0; mov x1, 0; mov x2, 0; mov x3, 0; mov x8, 73\n"
        "  svc 0\n"
        "  b 1b\n"
        "2: caller_end:\n"
        ".globl caller_start, caller_end\n"
        ".hidden caller_start, caller_end\n"
        ".previous");
