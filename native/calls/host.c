/* Chance, and the machine's size and usage. src/processes/virtual/system-files.ts agrees with it.
 */
#include "calls.h"
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

#define MEMORY_BYTES (8L << 30)
#define CLOCK_TICK (10 * MS)

static KEPT u64 entropy;

void seed_entropy(u64 seed) { entropy = seed; }

/* Two start-ups that have read different bytes then draw different values, despite their seed. */
void stir_entropy(const void *bytes, size_t length) { add_to_hash(&entropy, bytes, length); }

u64 next_entropy() { return random_next(&entropy); }

/* Returns the result of a read. */
long fill_randomly(Thread *t, u64 address, size_t length) {
  u64 words[512];
  for (size_t done = 0; done < length; done += sizeof words) {
    size_t part = LEAST(length - done, sizeof words);
    for (size_t i = 0; i * sizeof *words < part; i++) words[i] = random_next(&entropy);
    if (!poke(t, address + done, words, part)) return -EFAULT;
  }
  return (long)length;
}

Progress on_getrandom(Thread *t) { return respond(t, fill_randomly(t, arg(t, 0), arg(t, 1))); }

Progress on_getaffinity(Thread *t) {
  u64 first_core = 1;
  if (arg(t, 1) < sizeof first_core) return DONE;
  return respond(t, poke(t, arg(t, 2), &first_core, sizeof(u64)) ? (long)sizeof(u64) : -EFAULT);
}

Progress on_getcpu(Thread *t) {
  poke(t, arg(t, 0), &(int){0}, sizeof(int));
  poke(t, arg(t, 1), &(int){0}, sizeof(int));
  return respond(t, 0);
}

Progress on_getrusage(Thread *t) {
  Nanos used = (int)arg(t, 0) == RUSAGE_THREAD ? t->cpu_time : t->process->cpu_time;
  struct rusage usage = {.ru_utime = {used / SECOND, used % SECOND / US}};
  return respond_with(t, arg(t, 1), &usage, sizeof usage);
}

Progress on_times(Thread *t) {
  poke(t, arg(t, 0), &(struct tms){.tms_utime = t->process->cpu_time / CLOCK_TICK},
       sizeof(struct tms));
  return respond(t, clock_value(CLOCK_MONOTONIC) / CLOCK_TICK);
}

Progress on_sysinfo(Thread *t) {
  static struct sysinfo info = {
      .totalram = MEMORY_BYTES, .freeram = MEMORY_BYTES / 2, .procs = 1, .mem_unit = 1};
  info.uptime = clock_value(CLOCK_MONOTONIC) / SECOND;
  return respond_with(t, arg(t, 0), &info, sizeof info);
}

/* Clients send the kernel's version to their servers. This is the oldest that the supervisor needs.
 */
Progress on_uname(Thread *t) {
  struct utsname names = {
      .sysname = "Linux", .release = "5.11.0", .version = "#1", .machine = MACHINE_NAME};
  gethostname(names.nodename, sizeof names.nodename);
  return respond_with(t, arg(t, 0), &names, sizeof names);
}
