/* Starts the programs of the fixed PATH, and records the programs and libraries that run. */
#include "files.h"

/* It has a link to each program that the host's PATH finds outside the system's folders. */
#define LINKS "/ordeal/bin/"
/* It is no message, so what a program loads does not change the simulation's events. */
#define RECORD "/ordeal/loaded"

void record_file(int own) {
  char name[PATH_MAX];
  struct stat file;
  if (fstat(own, &file) || !S_ISREG(file.st_mode) || is_stamped(&file)) return;
  Inode *inode = inode_for(&file);
  if (inode->is_recorded) return;
  inode->is_recorded = true;
  name_of(own, name);
  SCOPED_FD record = open(RECORD, O_WRONLY | O_CREAT | O_APPEND, 0644);
  if (write(record, name, strlen(name) + 1) < 0) fail(RECORD);
}

int find_program(const Thread *t) { return find_file(t, &(Path){AT_FDCWD, "/proc/self/exe"}, 0); }

/* Copies the list of arguments behind the path in the scratch area, with that path as the first. */
static void replace_first_argument(const Thread *t, Request *request) {
  size_t from = (strlen(page->scratch) / sizeof(u64) + 1) * sizeof(u64);
  u64 *words = (u64 *)(page->scratch + from);
  for (size_t i = 1; i < (sizeof page->scratch - from) / sizeof(u64); i++) {
    if (!peek(t, arg(t, 1) + i * sizeof(u64), &words[i], sizeof(u64))) return;
    if (words[i]) continue;
    words[0] = SCRATCH_ADDRESS;
    request->args[1] = SCRATCH_ADDRESS + from;
    return;
  }
}

/* A script or an interpreter finds its files beside itself, so it must not run under its link. */
Progress on_execve(Thread *t) {
  Path path;
  char target[PATH_MAX] = "", first[PATH_MAX];
  t->call.is_free = true;
  read_path(t, NO_ARGUMENT, 0, &path);
  SCOPED_FD own = find_file(t, &path, 0);
  record_file(own);
  if (own < 0) record_failure(t, &path, -ENOENT);
  if (own < 0 || !starts_with(path.text, LINKS) || readlink(path.text, target, PATH_MAX - 1) < 0)
    return DONE;
  Request request = request_of(t);
  u64 address = 0;
  replace_path(&request, 0, target);
  peek(t, arg(t, 1), &address, sizeof address);
  peek_text(t, address, first, sizeof first);
  if (strcmp(basename(first), basename(path.text)) == 0) replace_first_argument(t, &request);
  perform_exec(t, &request);
  return DONE;
}
