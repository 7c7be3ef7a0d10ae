/* Lists the paths that a program did not find or could not write, to explain a failure. */
#include "files.h"
#include <sys/un.h>

/* hidden-paths.ts reads these files. A message to the simulation would change the digest. */
#define MISSING "/ordeal/missing"
#define UNWRITTEN "/ordeal/unwritten"
#define MOST_PATHS 10000

static void add_to_list(const char *name, const char *path) {
  static int count;
  if (count == MOST_PATHS) return;
  count++;
  SCOPED_FD list = open(name, O_WRONLY | O_CREAT | O_APPEND, 0644);
  if (write(list, path, strlen(path) + 1) < 0) fail(name);
}

/* Programs search these folders all the time, and a trial hides nothing there that they need. */
static const char *const searched[] = {"/usr/", "/lib", "/etc/", "/proc/", "/sys/"};

/* Records `path` if its call has failed. `t` resolves a relative path, and may be null. */
void record_failure(const Thread *t, const Path *path, long result) {
  char entry[PATH_MAX];
  const char *text = path->text;
  /* An ordinary user's overlay reports EOVERFLOW for a file of another owner. */
  bool is_unwritten = result == -EROFS || result == -EOVERFLOW;
  if (!is_unwritten && result != -ENOENT) return;
  if (*text != '/' && t) {
    name_entry(t, path, entry);
    text = entry;
  }
  bool is_listed = *text == '/' && !strstr(text, "/node_modules/");
  for (size_t i = 0; i < COUNT(searched); i++) is_listed &= !starts_with(text, searched[i]);
  if (starts_with(text, "/ordeal/"))
    is_listed &= starts_with(text, "/ordeal/home/") || starts_with(text, "/ordeal/work/") ||
                 starts_with(text, "/ordeal/bin/../");
  if (is_listed || is_unwritten) add_to_list(is_unwritten ? UNWRITTEN : MISSING, text);
}

/* Call it at a connect. An overlay shows the host's sockets, but they refuse connections. */
void record_socket(const Thread *t) {
  struct sockaddr_un address = {};
  struct stat file;
  peek(t, arg(t, 1), &address, LEAST(arg(t, 2), sizeof address - 1));
  if (address.sun_family != AF_UNIX || *address.sun_path != '/') return;
  if (stat(address.sun_path, &file) || !is_stamped(&file)) add_to_list(MISSING, address.sun_path);
}
