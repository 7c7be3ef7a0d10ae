/* Finds the files that a thread's call names. */
#include "../snapshot/snapshot.h"
#include <libgen.h>

static void report_path(const Thread *t, const Path *path) {
  char folder[PATH_MAX] = "", whole[2 * PATH_MAX];
  SCOPED_FD own = *path->text == '/' ? -1 : find_file(t, &(Path){.folder = path->folder}, 0);
  name_of(own, folder);
  int length = snprintf(whole, sizeof whole, "%s%s%s", folder, *folder ? "/" : "", path->text);
  if (disk_mode & REPORTS_PATHS) emit(M_PATH, 0, 0, whole, length);
  note_path(whole, false);
}

/* A call without a path, or with a null pointer for it, gets an empty text. */
void read_path(const Thread *t, int folder_at, int text_at, Path *path) {
  path->folder = folder_at == NO_ARGUMENT ? AT_FDCWD : (int)arg(t, folder_at);
  path->text[0] = 0;
  if (text_at != NO_ARGUMENT) peek_text(t, arg(t, text_at), path->text, sizeof path->text);
  if ((disk_mode & REPORTS_PATHS || is_starting_up()) && *path->text) report_path(t, path);
}

/* Returns a descriptor that only identifies the file, or -1. An empty text means `folder`. */
int find_file(const Thread *t, const Path *path, int flags) {
  const char *text = path->text;
  char whole[PATH_MAX + 64];
  if (!*text && path->folder != AT_FDCWD) return borrow(t, path->folder);
  if (starts_with(text, "/proc/self/"))
    snprintf(whole, sizeof whole, "/proc/%d/%s", t->tid, text + strlen("/proc/self/"));
  else if (starts_with(text, "/dev/fd/"))
    snprintf(whole, sizeof whole, "/proc/%d/%s", t->tid, text + strlen("/dev/"));
  else if (*text == '/' || path->folder == AT_FDCWD)
    snprintf(whole, sizeof whole, "/proc/%d/%s/%s", t->tid, *text == '/' ? "root" : "cwd", text);
  else snprintf(whole, sizeof whole, "/proc/%d/fd/%d/%s", t->tid, path->folder, text);
  return open(whole, O_PATH | flags);
}

int find_parent(const Thread *t, const Path *path) {
  Path copy = *path, parent = {.folder = path->folder};
  snprintf(parent.text, sizeof parent.text, "%s", dirname(copy.text));
  return find_file(t, &parent, 0);
}

/* The file's absolute path, without links. It is empty for an invalid descriptor. */
void name_of(int own, char name[PATH_MAX]) {
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", own);
  read_link(link, name);
}

/* The same for an entry that need not exist. It is empty if its folder does not. */
void name_entry(const Thread *t, const Path *path, char name[PATH_MAX]) {
  Path copy = *path;
  SCOPED_FD parent = find_parent(t, path);
  name_of(parent, name);
  size_t length = strcmp(name, "/") == 0 ? 0 : strlen(name);
  if (*name) snprintf(name + length, PATH_MAX - length, "/%s", basename(copy.text));
}

/* Does nothing if `path` is nullptr. */
void replace_path(Request *request, int at, const char *path) {
  if (!path) return;
  snprintf(page->scratch, sizeof page->scratch, "%s", path);
  request->args[at] = SCRATCH_ADDRESS;
}
