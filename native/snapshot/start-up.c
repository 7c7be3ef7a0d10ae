/*
 * The phases of a supervisor whose start-up is memoised. It has no program until M_LAUNCH, and
 * reports all that the program uses until M_RELEASE.
 */
#include "../agent/agent.h"
#include "snapshot.h"

/* src/processes/snapshots/launch.ts puts it on the command line. */
#define AGENT_FILE "/ordeal/generated/agent.so"
/* If the agent takes longer, it waits for a thread that in turn waits for the clock. */
#define RESEEDS_WITHIN (100 * MS)

__asm__(".section .rodata\n.balign 8\nagent_start: .incbin \"agent.so\"\nagent_end:\n"
        ".globl agent_start\n.hidden agent_start\n.previous");
extern const char agent_start[] HIDDEN, agent_end[] HIDDEN;

/* src/processes/snapshots/memo.ts has the same values. */
typedef enum { SAVED, DECLINED, NOT_WRITTEN } SaveResult;

static enum { ORDINARY, STARTING_UP, RESEEDING } phase;
/* The cache and the trial's own folder. */
static int folders[2];
static char **own_words, **own_variables;
/* Of the process when its agent started. 0 if it has no agent. */
static KEPT u64 first_settings;
/* Whether the program has connected or is creating a Kafka client, so that an image is near. */
static KEPT bool may_preload;

/* Call it before the root changes. */
void defer_launch(const char *texts) {
  folders[0] = open(texts, O_PATH | O_CLOEXEC);
  folders[1] = open(texts + strlen(texts) + 1, O_PATH | O_CLOEXEC);
  phase = STARTING_UP;
}

bool is_starting_up() { return phase == STARTING_UP; }

void await_launch(char **words, char **variables) {
  SCOPED_FD file = open(AGENT_FILE, O_WRONLY | O_CREAT | O_TRUNC, 0644);
  long length = (long)((u64)agent_end - (u64)agent_start);
  if (write(file, agent_start, length) != length) fail(AGENT_FILE);
  own_words = words;
  own_variables = variables;
}

/* A hash of what a restored process gets from its launch, and not from the image. */
static u64 settings_of(const Thread *t) {
  static const char *const labels[] = {"Umask:", "Uid:", "Gid:", "CapEff:", "Seccomp_filters:"};
  char root[PATH_MAX];
  u64 hash = 0;
  const char *text = read_proc(t, "status");
  for (size_t i = 0; i < COUNT(labels); i++) {
    const char *line = strstr(text, labels[i]);
    if (line) add_to_hash(&hash, line, strcspn(line, "\n"));
  }
  text = read_proc(t, "limits");
  add_to_hash(&hash, text, strlen(text));
  read_proc_link(t, "root", root);
  add_to_hash(&hash, root, strlen(root));
  return hash | 1;
}

const char *check_settings(const Thread *t) {
  if (!first_settings) return "it has not loaded Ordeal's agent";
  /* An entry script may have set it before the agent started. */
  if (!strstr(read_proc(t, "status"), "Umask:\t0022")) return "it has changed its umask";
  return settings_of(t) == first_settings ? nullptr : "it has changed its user, root or limits";
}

bool is_agent_call(const Thread *t) {
  return number_of(t) == SYS_clock_getres && arg(t, 0) == AGENT_CLOCK;
}

static void wake_agent_calls() {
  for (Thread *t = threads; t; t = t->next)
    if (t->state == BLOCKED && t->call.is_open && is_agent_call(t)) t->state = READY;
}

/* The step goes on until the agent has loaded its classes, so each image has them. */
void begin_preload() {
  if (may_preload || !is_starting_up() || !first_settings) return;
  may_preload = true;
  wake_agent_calls();
}

Progress on_agent_call(Thread *t) {
  AgentRequest request = arg(t, 1);
  if (request == AWAIT_CLOCK) begin_preload();
  if (request == AWAIT_PRELOAD && may_preload) return respond(t, 1);
  if (request == HAS_RESEEDED) phase = ORDINARY;
  if (phase == ORDINARY || (phase == RESEEDING && request == AWAIT_NEW_SEED)) return respond(t, 0);
  if (request == AWAIT_NEW_SEED && !first_settings) first_settings = settings_of(t);
  if (request == AWAIT_CLOCK && !t->call.is_retry) emit(M_CLIENT, 0, 0, nullptr, 0);
  return WAITS;
}

/* Unlike at M_WALL, a wait for a time of the wall clock keeps its length. */
static void release(int seed, Nanos wall_offset) {
  close_scoped(&folders[0]);
  close_scoped(&folders[1]);
  page->wall_offset = wall_offset;
  seed_scheduler(seed);
  seed_entropy(~(u64)seed);
  phase = first_settings ? RESEEDING : ORDINARY;
  wake_agent_calls();
  for (Nanos end = page->now + RESEEDS_WITHIN; phase == RESEEDING && page->now < end;)
    if (!run_ready_thread()) break;
  phase = ORDINARY;
  wake_agent_calls();
}

static void save(int folder, const char *name) {
  int fd = openat(folder, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  image = fd < 0 ? nullptr : fdopen(fd, "w");
  const char *why_not = image ? save_process() : nullptr;
  bool is_written = image && !ferror(image);
  if (image && fclose(image)) is_written = false;
  SaveResult result = why_not ? DECLINED : is_written ? SAVED : NOT_WRITTEN;
  if (result != SAVED) unlinkat(folder, name, 0);
  emit(M_SAVE, 0, result, why_not, why_not ? strlen(why_not) : 0);
}

static void restore(int folder, const char *name) {
  image = fdopen(openat(folder, name, O_RDONLY | O_CLOEXEC), "r");
  if (!image) fail("open the image");
  restore_process(own_words, own_variables);
  fclose(image);
}

void start_up_message(const Message *m, const char *bytes) {
  if (m->type == M_VERSION) report_version(bytes, m->id);
  else if (m->type == M_RELEASE) release(m->id, (Nanos)m->value * US);
  else if (m->type == M_LAUNCH && !*bytes) launch(own_words, own_variables, nullptr);
  else {
    /* A tick of the watchdog would interrupt the waits for new threads. */
    sigset_t tick = {}, before;
    sigaddset(&tick, SIGALRM);
    sigprocmask(SIG_BLOCK, &tick, &before);
    (m->type == M_SAVE ? save : restore)(folders[m->id != 0], bytes);
    sigprocmask(SIG_SETMASK, &before, nullptr);
  }
}
