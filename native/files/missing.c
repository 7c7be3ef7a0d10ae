/* Lists the paths that a program may have expected of the host, for the advice after a failure. */
#include "files.h"
#include <sys/un.h>

/* src/processes/files/hidden-paths.ts reads it. A message would change the simulation's events. */
#define LIST "/ordeal/missing"
#define MOST_PATHS 10000

static void add_to_list(const char *path) {
  static int count;
  if (count == MOST_PATHS) return;
  count++;
  SCOPED_FD list = open(LIST, O_WRONLY | O_CREAT | O_APPEND, 0644);
  if (write(list, path, strlen(path) + 1) < 0) fail(LIST);
}

/* Only these folders hide files of the host. */
void record_missing(const Path *path) {
  static const char *const folders[] = {"/tmp/", "/run/", "/var/run/", "/ordeal/bin/../"};
  for (size_t i = 0; i < COUNT(folders); i++)
    if (starts_with(path->text, folders[i])) add_to_list(path->text);
}

/* Call it at a connect. An overlay shows the host's sockets, but they refuse connections. */
void record_socket(const Thread *t) {
  struct sockaddr_un address = {0};
  struct stat file;
  peek(t, arg(t, 1), &address, LEAST(arg(t, 2), sizeof address - 1));
  if (address.sun_family != AF_UNIX || *address.sun_path != '/') return;
  if (stat(address.sun_path, &file) || !is_stamped(&file)) add_to_list(address.sun_path);
}
