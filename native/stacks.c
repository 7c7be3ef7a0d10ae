/*
 * What src/processes/stacks needs to make a program print its stacks. All of it disturbs the
 * program, so it is used only at the end of a replay.
 */
#include "files/files.h"
#include <elf.h>
#include <sys/mman.h>

/* A function may keep data below its stack pointer. */
#define RED_ZONE 128
#define STACK_ALIGNMENT 16

/* snapshot/start-up.c has the bytes. */
extern const char agent_start[] HIDDEN;

static bool is_holding;
/* The thread that prints stacks for `execute_in`. */
static pid_t executing;

Thread *thread_of_process(pid_t pid) {
  for (Thread *t = threads; t; t = t->next)
    if (t->process->pid == pid && t->state != GONE) return t;
  return nullptr;
}

Thread *thread_with_id(pid_t tid) {
  for (Thread *t = threads; t; t = t->next)
    if (t->tid == tid && t->state != GONE) return t;
  return nullptr;
}

void report_mappings() {
  for (const Thread *t = threads; t; t = t->next) {
    if (t != thread_of_process(t->process->pid)) continue;
    char line[MAPS_LINE];
    FILE *file = open_maps(t->tid);
    if (!file) continue;
    while (next_mapping(file, line)) {
      correct_mapped_path(line);
      emit(M_MAPPING, t->process->pid, 0, line, strlen(line));
    }
    fclose(file);
  }
}

static long map_code(Thread *t, u64 length) {
  u64 access = PROT_READ | PROT_WRITE | PROT_EXEC, kind = MAP_PRIVATE | MAP_ANONYMOUS;
  Request request = {SYS_mmap, {0, length, access, kind, ~0UL, 0}};
  return t->call.is_open ? attempt(t, request) : inject(t, syscall_site(), request);
}

/* Copies the JVM's agent into the process. Returns the address of its entry point, or 0. */
static u64 load_agent(Thread *t) {
  const Elf64_Ehdr *file = (const void *)agent_start;
  const Elf64_Phdr *first = (const void *)(agent_start + file->e_phoff);
  const Elf64_Phdr *end = first + file->e_phnum;
  u64 length = 0;
  for (const Elf64_Phdr *one = first; one < end; one++)
    if (one->p_type == PT_LOAD) length = one->p_vaddr + one->p_memsz;
  long base = map_code(t, length);
  if (base < 0) return 0;
  for (const Elf64_Phdr *one = first; one < end; one++)
    if (one->p_type == PT_LOAD &&
        !poke_code(t, base + one->p_vaddr, agent_start + one->p_offset, one->p_filesz))
      return 0;
  return base + file->e_entry;
}

/*
 * The thread leaves the call in which it waits, or the loop in which it is parked, and runs the
 * code at `caller_start`. The id of a process stands for its first thread. If the address of the
 * second function is 0, that function is the entry point of the JVM's agent.
 */
void execute_in(pid_t id, const void *arguments, size_t length) {
  Thread *t = thread_with_id(id) ? thread_with_id(id) : thread_of_process(id);
  if (!t || (!t->call.is_open && t->call.wait == RESTS)) return;
  if (!t->call.is_open) get_registers(t, &t->regs);
  u64 code = (u64)caller_end - (u64)caller_start, functions[2];
  memcpy(functions, arguments, sizeof functions);
  if (!functions[1] && !(functions[1] = load_agent(t))) return;
  long address = map_code(t, code + length);
  if (address < 0 || !poke_code(t, address, caller_start, code)) return;
  poke(t, address + code, arguments, length);
  poke(t, address + code, functions, sizeof functions);
  executing = t->tid;
  t->regs.CALL = -1;
  t->regs.PC = address;
  t->regs.SP = (t->regs.SP - RED_ZONE) / STACK_ALIGNMENT * STACK_ALIGNMENT;
  set_registers(t, &t->regs);
  t->call = (Call){};
  t->state = READY;
  prefer(t);
}

/* Lets each held thread make its write, and holds the next ones. */
void hold_writes() {
  is_holding = true;
  for (Thread *t = threads; t; t = t->next) {
    if (!t->call.is_held || t->state == GONE) continue;
    t->call.is_held = false;
    t->state = READY;
  }
}

/* Whether the thread's new call is held. The JVM's own thread must be able to print the stacks. */
bool must_hold(const Thread *t) {
  long number = number_of(t);
  bool is_write = number == SYS_write || number == SYS_writev || number == SYS_sendto;
  if (!is_holding || !is_write || t->tid == executing) return false;
  const char *name = read_proc(t, "comm");
  return !starts_with(name, "VM Thread") && !starts_with(name, "Signal Dispatch");
}
