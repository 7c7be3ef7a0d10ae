/* Runs the health check of a machine from an image, beside the machine's own program. */
#include "calls/calls.h"

/* The simulated disk ignores this folder. */
#define OUTPUT "/ordeal/generated/health-check"
#define MOST_REPORTED_BYTES 300

/* The process of the latest check. */
static const Process *latest;

/* `texts` has the words of the command. If a check still runs, it is killed instead. */
void start_health_check(const char *texts, size_t length, char **variables) {
  if (latest && !latest->has_ended) {
    if (kill(latest->pid, SIGKILL) == 0) notice_signals(latest, 0);
    return;
  }
  Buffer words = {};
  for (const char *word = texts; word < texts + length; word += strlen(word) + 1)
    append(&words, &word, sizeof word);
  append(&words, &(char *){nullptr}, sizeof(char *));
  SCOPED_FD output = open(OUTPUT, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0666);
  if (output < 0) fail(OUTPUT);
  latest = launch_writing_to(output, (char **)words.bytes, variables, nullptr);
  free(words.bytes);
}

/* Returns whether the process was a check. */
bool report_health_check(const Process *ended, int code) {
  char text[MOST_REPORTED_BYTES];
  if (ended != latest) return false;
  SCOPED_FD output = open(OUTPUT, O_RDONLY);
  long length = read(output, text, sizeof text);
  emit(M_CHECK, 0, code, text, length < 0 ? 0 : length);
  return true;
}
