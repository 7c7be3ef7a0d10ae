/*
 * Decides whether an interrupted thread spins: one turn of its loop changes no register and no
 * memory, so only another thread can end the loop. Equal registers alone prove nothing, because an
 * interpreter keeps the counter of a loop on the heap.
 */
#include "supervisor.h"
#include <sys/uio.h>

#define LONGEST_CYCLE 400
/* A larger mapping is the shadow memory of a sanitizer, whose page table takes minutes to read. */
#define LARGEST_MAPPING (1UL << 38)
#define IS_PRESENT_OR_SWAPPED (3UL << 62)

typedef struct {
  Registers general;
  FloatRegisters floating;
  char stack[512];
} State;

/* One turn of a loop. `states` and `instructions` are hashes that ignore where the turn began. */
typedef struct {
  u64 states, instructions;
  State least;
} Turn;

static u64 hash_of(u64 hash, const void *bytes, size_t length) {
  add_to_hash(&hash, bytes, length);
  return hash;
}

static u64 hash_of_mapping(const Thread *t, int page_table, u64 address, u64 end) {
  static u64 entries[4096];
  static char bytes[LARGEST_PAGE];
  u64 hash = 0;
  for (size_t at = 0; address < end; address += PAGE_BYTES, at = (at + 1) % COUNT(entries)) {
    size_t wanted = LEAST((end - address) / PAGE_BYTES * sizeof(u64), sizeof entries);
    off_t position = (off_t)(address / PAGE_BYTES * sizeof(u64));
    if (at == 0 && pread(page_table, entries, wanted, position) < 0)
      memset(entries, 0xff, sizeof entries);
    if (entries[at] & IS_PRESENT_OR_SWAPPED && peek(t, address, bytes, PAGE_BYTES))
      hash += hash_of(address, bytes, PAGE_BYTES);
  }
  return hash;
}

/* Covers the writable pages that the process has used. */
static u64 hash_of_memory(const Thread *t) {
  char text[2 * PATH_MAX];
  snprintf(text, sizeof text, "/proc/%d/pagemap", t->tid);
  SCOPED_FD page_table = open(text, O_RDONLY);
  snprintf(text, sizeof text, "/proc/%d/maps", t->tid);
  FILE *maps = fopen(text, "re");
  if (!maps) fail(text);
  u64 hash = 0;
  for (char *rest; fgets(text, sizeof text, maps);) {
    u64 from = strtoul(text, &rest, 16);
    u64 end = strtoul(rest + 1, &rest, 16);
    if (rest[2] == 'w' && end - from <= LARGEST_MAPPING)
      hash += hash_of_mapping(t, page_table, from, end);
  }
  fclose(maps);
  return hash;
}

/* Runs one instruction. Returns false, and sets `stop`, if the thread stops for another reason. */
static bool step(Thread *t, State *state, int *stop) {
  int status = step_instruction(t);
  if (status == ENDED || status >> 8 != SIGTRAP) {
    *stop = status;
    return false;
  }
  memset(state, 0, sizeof *state);
  get_registers(t, &state->general);
  struct iovec floating = {&state->floating, sizeof state->floating};
  ptrace(PTRACE_GETREGSET, t->tid, NT_PRFPREG, &floating);
  peek(t, state->general.SP - sizeof state->stack / 4, state->stack, sizeof state->stack);
  state->general.FLAGS = state->general.CALL = 0;
  return true;
}

static bool step_to(Thread *t, const State *goal, Turn *turn, int *stop) {
  State now;
  *turn = (Turn){.least = *goal};
  for (int steps = 0; steps < LONGEST_CYCLE && step(t, &now, stop); steps++) {
    turn->states += hash_of(0, &now, sizeof now);
    turn->instructions += hash_of(0, &now.general.PC, sizeof now.general.PC);
    if (memcmp(&now, &turn->least, sizeof now) < 0) turn->least = now;
    if (memcmp(&now, goal, sizeof now) == 0) return true;
  }
  return false;
}

/*
 * A spinning thread is stepped to the state that sorts first, so it always stops at the same
 * place. `stop` gets the status of another stop, if one comes first.
 */
bool is_spinning(Thread *t, int *stop) {
  /* The loops that are known to change no memory. Reading all memory is slow. */
  static u64 proven[64];
  State start;
  Turn first, next;
  if (!step(t, &start, stop) || !step_to(t, &start, &first, stop)) return false;
  if (!step_to(t, &start, &next, stop) || next.states != first.states) return false;
  u64 *known = &proven[first.instructions % COUNT(proven)];
  if (*known != first.instructions) {
    u64 before = hash_of_memory(t);
    if (!step_to(t, &start, &next, stop) || hash_of_memory(t) != before) return false;
    *known = first.instructions;
  }
  return step_to(t, &first.least, &next, stop);
}
