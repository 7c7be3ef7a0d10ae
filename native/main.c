/* Usage: supervisor [--launcher] INPUT OUTPUT. Both are FIFOs, and carry the messages of link.h.
 * `supervisor --calls` lists the system calls with their classes. For `--owners`, see
 * files/owners.c, and for `--layers` and `--opaque`, layers.c. `--counter` exits with 0 if the
 * kernel can trap reads of the time counter. */
#include "snapshot/snapshot.h"
#include <sys/prctl.h>

/* The program may get this far ahead of the simulation, which saves round trips. */
#define LEAD (500 * US)
/* As often as Linux looks for dirty pages. */
#define STORES_EVERY (5 * SECOND)
/* The supervisor is process 1. */
#define FIRST_PROCESS 2

static const char *text_at(const char *texts, int index) {
  while (index-- > 0) texts += strlen(texts) + 1;
  return texts;
}

static void add_text(Buffer *list, const char *text) {
  char *copy = text ? copy_text(text) : nullptr;
  append(list, &copy, sizeof copy);
}

static Buffer variables;

static void set_up() {
  static Buffer words;
  Message m;
  const char *texts = read_message(&m);
  if (texts && m.type == M_IDS) {
    emulate_ids(texts, m.length);
    texts = read_message(&m);
  }
  enter_namespaces();
  sigprocmask(SIG_SETMASK, &(sigset_t){}, nullptr);
  for (; texts && m.type != M_START; texts = read_message(&m)) {
    if (m.type == M_MOUNT)
      add_mount(texts, text_at(texts, 1), text_at(texts, 2), text_at(texts, 3), m.id);
    else if (m.type == M_DEFER) defer_launch(texts);
    else if (m.type == M_USER) set_user(m.id, (gid_t)m.value);
    else if (m.type == M_ADDRESS) own_ip = (uint32_t)m.value;
    else if (m.type != M_TRACE) add_text(m.type == M_WORD ? &words : &variables, texts);
    else if (!(trace = fopen(texts, "we"))) fail(texts);
  }
  if (!texts) _exit(0);
  add_text(&words, nullptr);
  add_text(&variables, nullptr);
  open_bytecode_cache(text_at(texts, 4));
  enter_root(texts, text_at(texts, 1), text_at(texts, 2));
  seed_scheduler(m.id);
  seed_entropy(~(u64)m.id);
  set_trial_start((Nanos)m.value * US, strtol(text_at(texts, 3), nullptr, 10) * US);
  create_page();
  open_udp();
  if (is_starting_up()) await_launch((char **)words.bytes, (char **)variables.bytes);
  else launch((char **)words.bytes, (char **)variables.bytes, nullptr);
}

/* Returns when the program next has work, in whole microseconds. */
static Nanos run_once(Nanos from) {
  static Nanos compared_at;
  if (page->now < from) pass_time(from);
  if (page->now - compared_at >= STORES_EVERY) {
    report_all_stores();
    compared_at = page->now;
  }
  Nanos next = run_until(from + LEAD);
  report_closed_listeners();
  report_touched();
  if (exit_code >= 0) emit(M_EXIT, 0, exit_code, nullptr, 0);
  return next == NEVER ? NEVER : (next + US - 1) / US * US;
}

/* The simulation has no event before `quiet_until`, so a silent program need not wait for it. */
static void run(Nanos from, Nanos quiet_until) {
  Nanos next = run_once(from);
  while (emitted_bytes() == 0 && next < quiet_until) next = run_once(next);
  Activity activity = take_activity();
  emit(M_IDLE, (int)((page->now - from) / US), next == NEVER ? -1 : next / US, &activity,
       sizeof activity);
  if (trace) fflush(trace);
  release_core();
  flush_link();
}

static void send_signal(pid_t pid, int signal) {
  const Thread *t = thread_of_process(pid);
  if (t && kill(pid, signal) == 0) notice_signals(t->process, 0);
}

static void signal_thread(pid_t tid, int signal) {
  const Thread *t = thread_with_id(tid);
  if (t && tgkill(t->process->pid, tid, signal) == 0) notice_signals(t->process, tid);
}

int main(int count, char **words) {
  if (count == 2 && strcmp(words[1], "--calls") == 0) {
    print_calls();
    return 0;
  }
  if (count == 2 && strcmp(words[1], "--owners") == 0) return store_owners();
  if (count == 3 && strcmp(words[1], "--layers") == 0) _exit(try_layers(words[2]));
  if (count == 3 && strcmp(words[1], "--opaque") == 0) return !is_opaque(words[2]);
  if (count == 2 && strcmp(words[1], "--counter") == 0) return prctl(PR_GET_TSC, &(int){0}) != 0;
  bool is_launcher = count == 4 && strcmp(words[1], "--launcher") == 0;
  if (count != 3 && !is_launcher) {
    fputs("Ordeal starts this program to run a process on its virtual clock.\n", stderr);
    return 64;
  }
  open_link(words[count - 2], words[count - 1]);
  if (is_launcher) serve_as_launcher();
  set_up();
  signal(SIGPIPE, SIG_IGN);
  start_watchdog();
  Message m;
  for (const char *bytes; (bytes = read_message(&m));) {
    switch (m.type) {
    case M_RUN: run((Nanos)m.value * US, ((Nanos)m.value + m.id) * US); break;
    case M_WALL: set_wall_offset((Nanos)m.value * US); break;
    case M_DNS: respond_to_query(&m, bytes); break;
    case M_ACCEPT: accept_from_simulation(m.id, (int)m.value, m.length ? bytes : nullptr); break;
    case M_SIGNAL: send_signal(m.id ? m.id : FIRST_PROCESS, (int)m.value); break;
    case M_MAPPING: report_mappings(); break;
    case M_EXECUTE: execute_in(m.id, bytes, m.length); break;
    case M_HOLD: hold_writes(); break;
    case M_CPU_LIMIT: set_cpu_limit((Nanos)m.value * US); break;
    case M_BUSIEST: report_busiest(); break;
    case M_SIGNAL_THREAD: signal_thread(m.id, (int)m.value); break;
    case M_STALL: set_stalls(bytes); break;
    case M_DISK: set_disk_mode((int)m.value); break;
    case M_PERMIT: permit(m.id, (int)m.value); break;
    case M_CHECK: start_health_check(bytes, m.length, (char **)variables.bytes); break;
    case M_EDIT: edit_file(bytes); break;
    case M_LAUNCH:
    case M_SAVE:
    case M_RELEASE:
    case M_VERSION: start_up_message(&m, bytes); break;
    case M_FLUSH:
      emit(M_IDLE, 0, 0, nullptr, 0);
      flush_link();
      break;
    default:
      if (is_starting_up()) stir_entropy(bytes, m.length);
      relay_message(&m, bytes);
    }
  }
  /* The link closes only when all processes of this PID namespace have released their locks. */
  if (getpid() == 1) kill(-1, SIGKILL);
  while (TEMP_FAILURE_RETRY(waitpid(-1, nullptr, __WALL)) > 0) continue;
  for (Thread *t = threads; t; t = t->next) release_awaited(t);
  restore_mapped_times();
  report_all_stores();
  flush_last();
  close_link();
  _exit(0);
}
