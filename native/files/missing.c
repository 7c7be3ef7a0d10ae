/* Lists the paths that a program may have expected of the host, for the advice after a failure. */
#include "files.h"
#include <sys/un.h>

/* hidden-paths.ts reads this file. A message to the simulation would change the digest. */
#define LIST "/ordeal/missing"
#define MOST_PATHS 10000

static void add_to_list(const char *path) {
  static int count;
  if (count == MOST_PATHS) return;
  count++;
  SCOPED_FD list = open(LIST, O_WRONLY | O_CREAT | O_APPEND, 0644);
  if (write(list, path, strlen(path) + 1) < 0) fail(LIST);
}

/* Programs search these folders all the time, and a trial hides nothing there that they need. */
static const char *const searched[] = {"/ordeal/", "/usr/", "/lib", "/etc/", "/proc/", "/sys/"};

void record_missing(const Path *path) {
  bool is_listed = *path->text == '/';
  for (size_t i = 0; i < COUNT(searched); i++) is_listed &= !starts_with(path->text, searched[i]);
  if (is_listed || starts_with(path->text, "/ordeal/bin/../")) add_to_list(path->text);
}

/* Call it at a connect. An overlay shows the host's sockets, but they refuse connections. */
void record_socket(const Thread *t) {
  struct sockaddr_un address = {};
  struct stat file;
  peek(t, arg(t, 1), &address, LEAST(arg(t, 2), sizeof address - 1));
  if (address.sun_family != AF_UNIX || *address.sun_path != '/') return;
  if (stat(address.sun_path, &file) || !is_stamped(&file)) add_to_list(address.sun_path);
}
