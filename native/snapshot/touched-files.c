/*
 * While no process runs, the simulation repeats the changes of a start-up as edits. M_CHANGED has
 * the content and the names. This file reports the rest: modes, owners and times.
 */
#include "snapshot.h"

/* Their paths, each with a NUL. */
static Buffer touched;

/* Call it for a change that no edit can repeat. */
void note_unrepeatable() {
  if (is_starting_up()) emit(M_UNREPEATABLE, 0, 0, nullptr, 0);
}

void note_touched(int own) {
  char path[PATH_MAX];
  if (!is_starting_up()) return;
  name_of(own, path);
  if (starts_with(path, "/dev/shm/")) note_unrepeatable();
  append(&touched, path, strlen(path) + 1);
}

void report_touched() {
  for (size_t at = 0; at < touched.length; at += strlen(touched.bytes + at) + 1) {
    const char *path = touched.bytes + at;
    struct stat file;
    SCOPED_FD own = open(path, O_PATH | O_NOFOLLOW);
    FileCall call = file_call(D_ATTRIBUTES, own);
    if (fstat(own, &file) || S_ISLNK(file.st_mode) || !is_on_disk(&call, path)) continue;
    call.position = is_stamped(&file) ? from_timespec(file.st_mtim) : -1;
    emit_call(M_TOUCHED, 0, &call, path, "");
  }
  touched.length = 0;
}
