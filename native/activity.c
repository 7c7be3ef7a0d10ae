/*
 * Measures how long the program is busy, so that the simulation can tell a busy loop from work. The
 * program is busy while a thread runs, polls or spins, and idle while all threads really wait.
 * Measuring changes nothing in a run.
 */
#include "files/files.h"

/* The threads' shares are halved this often, so the busiest thread is the one of late. */
#define HALF_LIFE SECOND

/* Since the last M_IDLE. */
static Activity activity;
/* The host's CPU time, since the program was last idle. A limit of 0 is none. */
static Nanos cpu_used, cpu_limit;

void count_work(Thread *t, Nanos time) {
  static Nanos halved_at;
  if (page->now - halved_at >= HALF_LIFE) {
    for (Thread *one = threads; one; one = one->next) one->recent_work /= 2;
    halved_at = page->now;
  }
  t->recent_work += time;
}

void count_slice(Thread *t, Nanos time) {
  activity.busy += time;
  count_work(t, time);
}

/*
 * Moves the clock forward while no thread runs. Time beyond the deadline of a polling thread is a
 * pause of the machine, and is neither busy nor idle. Nor is the time of a preempted thread, which
 * depends on the host.
 */
void pass_time(Nanos until) {
  bool is_idle = true;
  Nanos busy_until = page->now;
  for (const Thread *t = threads; t; t = t->next) {
    if (t->state == GONE || (t->state == BLOCKED && t->call.wait == RESTS)) continue;
    is_idle = false;
    if (t->state == BLOCKED && t->call.wait == POLLS && t->deadline > busy_until)
      busy_until = LEAST(t->deadline, until);
  }
  activity.busy += busy_until - page->now;
  if (is_idle) {
    activity.idle += until - page->now;
    cpu_used = 0;
    forget_preemptions();
  }
  page->now = until;
}

Activity take_activity() {
  Activity taken = activity;
  activity = (Activity){};
  return taken;
}

void set_cpu_limit(Nanos limit) { cpu_limit = limit; }

void count_cpu(Nanos time) {
  cpu_used += time;
  if (cpu_limit == 0 || cpu_used < cpu_limit) return;
  cpu_limit = 0;
  emit(M_CPU_LIMIT, 0, 0, nullptr, 0);
  yield_to_simulation();
}

/* The path of the file whose code is at `address`, or an empty text. `line` holds the result. */
static const char *file_at(const Thread *t, u64 address, char line[MAPS_LINE]) {
  FILE *maps = open_maps(t->tid);
  const char *path = nullptr;
  for (char *rest; maps && next_mapping(maps, line);) {
    if (strtoul(line, &rest, 16) > address || strtoul(rest + 1, nullptr, 16) <= address) continue;
    path = strchr(line, '/');
    break;
  }
  if (maps) fclose(maps);
  return path ? path : "";
}

void report_busiest() {
  Thread *busiest = nullptr;
  for (Thread *t = threads; t; t = t->next)
    if (t->state != GONE && (!busiest || t->recent_work > busiest->recent_work)) busiest = t;
  if (!busiest) return;
  /* Its stack is read next, and for that time must pass. */
  forget_preemptions();
  char line[MAPS_LINE], text[2 * MAPS_LINE];
  Registers now;
  get_registers(busiest, &now);
  const char *file = file_at(busiest, now.PC, line);
  const char *call = busiest->call.is_open ? call_name(number_of(busiest)) : "";
  const char *name = read_proc(busiest, "comm");
  snprintf(text, sizeof text, "%.*s\n%s\n%s", (int)strcspn(name, "\n"), name, call, file);
  emit(M_BUSIEST, busiest->tid, busiest->process->pid, text, strlen(text));
}
