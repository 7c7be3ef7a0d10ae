/*
 * `supervisor --launcher` starts the supervisors of one trial. A fork of the simulation's own
 * process would take fifty times as long, and then slow it with a fault for each page that it
 * writes.
 */
#include "supervisor.h"

/* Returns in each new supervisor, with its own link open. */
void serve_as_launcher() {
  Message m;
  for (const char *input; (input = read_message(&m));) {
    while (waitpid(-1, nullptr, WNOHANG) > 0) continue;
    const char *output = m.length ? input + strlen(input) + 1 : nullptr;
    if (m.type == M_FIFOS && output && (mkfifo(input, 0600) || mkfifo(output, 0600))) fail(input);
    if (m.type == M_FLUSH) {
      emit(M_IDLE, 0, 0, nullptr, 0);
      flush_link();
    }
    pid_t child = m.type == M_FORK && output ? fork() : 1;
    if (child < 0) fail("fork");
    if (child > 0) continue;
    close_link();
    open_link(input, output);
    return;
  }
  /* Only the CPU time of a reaped child is counted. A supervisor that hangs dies with the launcher.
   */
  close_link();
  alarm(1);
  while (wait(nullptr) > 0) continue;
  _exit(0);
}
