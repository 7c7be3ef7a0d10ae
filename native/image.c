/* Replaces the sources of time and chance that need no system call, such as the vDSO. */
#include "calls/calls.h"
#include <sys/mman.h>

#define PAGE_FILE "/ordeal/clock"

__asm__(".section .rodata\nvdso_start: .incbin \"vdso.so\"\nvdso_end:\n.previous");
extern const char vdso_start[] HIDDEN, vdso_end[] HIDDEN;
#define VDSO_BYTES ((u64)vdso_end - (u64)vdso_start)

Page *page;

void create_page() {
  SCOPED_FD fd = open(PAGE_FILE, O_RDWR | O_CREAT, 0666);
  if (fchmod(fd, 0666) || ftruncate(fd, (off_t)PAGE_BYTES)) fail(PAGE_FILE);
  page = mmap(nullptr, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (page == MAP_FAILED) fail(PAGE_FILE);
  *page = (Page){};
}

static long require(long result) {
  errno = (int)-result;
  if (result < 0) fail("map the clock");
  return result;
}

static void map_clock(Thread *t, u64 site) {
  const u64 writable = PROT_READ | PROT_WRITE, anonymous = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;
  require(inject(t, site, (Request){SYS_mmap, {VDSO_ADDRESS, VDSO_BYTES, writable, anonymous}}));
  poke(t, VDSO_ADDRESS, PAGE_FILE, sizeof PAGE_FILE);
  u64 fd = require(inject(t, site, (Request){SYS_openat, {AT_FDCWD, VDSO_ADDRESS, O_RDWR}}));
  poke(t, VDSO_ADDRESS, vdso_start, VDSO_BYTES);
  const Request rest[] = {
      {SYS_mprotect, {VDSO_ADDRESS, VDSO_BYTES, PROT_READ | PROT_EXEC}},
      {SYS_mmap, {PAGE_ADDRESS, PAGE_BYTES, writable, MAP_SHARED | MAP_FIXED, fd}},
      {SYS_close, {fd}},
  };
  for (size_t i = 0; i < COUNT(rest); i++) require(inject(t, site, rest[i]));
}

/* The stack has the argument count, two lists that end with 0, and the auxiliary vector. */
static void edit_auxiliary_vector(Thread *t) {
  u64 at = t->regs.SP + sizeof(u64), word;
  for (int lists = 0; lists < 2 && peek(t, at, &word, sizeof word); at += sizeof word)
    lists += word == 0;
  for (Elf64_auxv_t one; peek(t, at, &one, sizeof one) && one.a_type != AT_NULL; at += sizeof one) {
    word = visible_auxiliary(one.a_type, one.a_un.a_val);
    if (one.a_type == AT_SYSINFO_EHDR) word = VDSO_ADDRESS;
    if (has_emulated_ids && one.a_type >= AT_UID && one.a_type <= AT_EGID) {
      const u64 ids[] = {t->ids.users[0], t->ids.users[1], t->ids.groups[0], t->ids.groups[1]};
      word = ids[one.a_type - AT_UID];
    }
    if (word != one.a_un.a_val) poke(t, at + sizeof word, &word, sizeof word);
    if (one.a_type == AT_RANDOM) fill_randomly(t, one.a_un.a_val, 16);
  }
}

/* Call it at the stop after execve. */
void prepare_image(Thread *t) {
  if (next_stop(t, PTRACE_SYSCALL) == ENDED) return;
  get_registers(t, &t->regs);
  if (!is_64_bit(t)) unsupported(0, "a 32-bit program");
  memset(t->process->segv_action, 0, sizeof t->process->segv_action);
  u64 site = t->regs.PC;
  long code = ptrace(PTRACE_PEEKTEXT, t->tid, site, 0), patched = code;
  memcpy(&patched, SYSCALL, sizeof SYSCALL - 1);
  ptrace(PTRACE_POKETEXT, t->tid, site, patched);
  map_clock(t, site);
  limit_processor(t, site);
  ptrace(PTRACE_POKETEXT, t->tid, site, code);
  edit_auxiliary_vector(t);
}

/* The address of a syscall instruction that every process has. */
u64 syscall_site() {
  const char *instruction = memmem(vdso_start, VDSO_BYTES, SYSCALL, sizeof SYSCALL - 1);
  return VDSO_ADDRESS + (instruction - vdso_start);
}

/* A fault while SIGSEGV is blocked makes the kernel unblock it and drop its handler. */
static void restore_segv_action(Thread *t) {
  const Process *p = t->process;
  if (p->segv_action[0] == (u64)SIG_DFL || catches(t, SIGSEGV)) return;
  u64 site = syscall_site(), mask = 0;
  memcpy(page->scratch, p->segv_action, sizeof p->segv_action);
  inject(t, site, (Request){SYS_rt_sigaction, {SIGSEGV, SCRATCH_ADDRESS, 0, sizeof mask}});
  ptrace(PTRACE_GETSIGMASK, t->tid, sizeof mask, &mask);
  mask |= SIGNAL_BIT(SIGSEGV);
  ptrace(PTRACE_SETSIGMASK, t->tid, sizeof mask, &mask);
}

/* What the processor's time counter shows. */
Nanos read_counter() {
  page->now += US;
  return page->now + UPTIME;
}

/* Call it at a SIGSEGV. Returns whether a trapped instruction caused it. */
bool emulate_instruction(Thread *t) {
  siginfo_t info;
  if (ptrace(PTRACE_GETSIGINFO, t->tid, 0, &info) || info.si_code != SI_KERNEL) return false;
  get_registers(t, &t->regs);
  if (!complete_instruction(t)) return false;
  set_registers(t, &t->regs);
  restore_segv_action(t);
  return true;
}
